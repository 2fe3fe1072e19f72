package jq

import (
	"strings"

	"github.com/itchyny/gojq"
)

// Assigns implements ports.Expressions (CMD-3). It reports whether text is an assignment with =,
// which in a filter is probably a mistyped ==.
func (e *Engine) Assigns(text string) bool {
	q, err := gojq.Parse(text)
	return err == nil && q.Op == gojq.OpAssign
}

// Stray implements ports.Expressions (CMD-3). It returns the first field that text reads from the
// item although items have no such field, or "". It inspects only those parts of the expression
// whose input is certainly the item.
func (e *Engine) Stray(text string) (name string) {
	q, err := gojq.Parse(text)
	if err != nil {
		return ""
	}
	var enter func(node any) bool
	enter = func(node any) bool {
		switch node := node.(type) {
		case *gojq.Query:
			path, isPath := pathOf(stripParens(node.Left), nil)
			passesOn := isPath && len(path) == 0 || isCall(stripParens(node.Left), "select", 1)
			if node.Op == gojq.OpPipe && len(node.Patterns)+len(node.FuncDefs) == 0 && !passesOn {
				walk(node.Left, enter, nil)
				return false
			}
			return name == "" && len(node.FuncDefs) == 0 && node.Op < gojq.OpAssign // an assignment may create the field
		case *gojq.Term:
			if node.Type == gojq.TermTypeIdentity && len(node.SuffixList) > 0 {
				walk(node.SuffixList[0].Index, enter, nil)
			}
		case *gojq.Index:
			if read, ok := fieldNameOf(node); ok && name == "" && !strings.Contains(itemFields, " "+read+" ") {
				name = read
			}
		case *gojq.ObjectKeyVal:
			if node.Val == nil && node.Key != "" && node.Key[0] != '$' { // {name} reads the field of that name
				enter(&gojq.Index{Name: node.Key})
			}
		case *gojq.Func:
			return node.Name == "select"
		case *gojq.Try:
			walk(node.Body, enter, nil)
			return false
		case *gojq.Suffix, *gojq.Reduce, *gojq.Foreach, *gojq.Label:
			return false
		}
		return true
	}
	walk(q, enter, nil)
	return name
}
