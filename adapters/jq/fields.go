package jq

import (
	"strings"

	"github.com/itchyny/gojq"
)

// InputFields returns the fields of its input that the expression may read by name. The command line uses it to
// supply large fields only on demand (VIEW-2.2). It leaves out the names that certainly belong to another value, such
// as b in .a.b and .a | .b, or key in to_entries[] | .key.
func (p *program) InputFields() map[string]bool {
	fields := fieldSet{}
	if q, err := gojq.Parse(p.text); err == nil {
		fields.collect(q, true)
	}
	return fields
}

type fieldSet map[string]bool

// collect adds the fields that a part of an expression reads. If that part cannot get the expression's input, only
// the fields of its variables count.
func (fields fieldSet) collect(tree any, mayGetInput bool) {
	walk(tree, func(node any) bool {
		switch node := node.(type) {
		case *gojq.Query:
			if node.Op == gojq.OpPipe && len(node.Patterns) == 0 && yieldsOtherValue(node.Left) {
				fields.collect(node.FuncDefs, mayGetInput)
				fields.collect(node.Left, mayGetInput)
				fields.collect(node.Right, false)
				return false
			}
		case *gojq.Func:
			if node.Name == "with_entries" {
				fields.collect(node.Args, false)
				return false
			}
		}
		if name, isOfVariable := fieldReadBy(node); name != "" && (mayGetInput || isOfVariable) {
			fields[name] = true
		}
		return true
	}, nil)
}

// fieldReadBy returns the first field in the path that a node reads, or "".
func fieldReadBy(node any) (name string, isOfVariable bool) {
	switch node := node.(type) {
	case *gojq.Term:
		if node.Index != nil {
			name, _ = fieldNameOf(node.Index)
		} else if len(node.SuffixList) > 0 && !isConversion(node.Func) {
			name, _ = fieldNameOf(node.SuffixList[0].Index)
		}
		return name, node.Func != nil && strings.HasPrefix(node.Func.Name, "$")
	case *gojq.Func:
		if node.Name == "has" && len(node.Args) == 1 {
			name, _ = literalString(node.Args[0])
		}
	case *gojq.ObjectKeyVal:
		if node.Val == nil { // {name}
			name = keyName(node.Key, node.KeyString)
		}
	case *gojq.PatternObject: // . as {$name}
		name = strings.TrimPrefix(keyName(node.Key, node.KeyString), "$")
	}
	return name, false
}

func keyName(bare string, quoted *gojq.String) string {
	if quoted != nil {
		return quoted.Str
	}
	return bare
}

// yieldsOtherValue reports whether the outputs of q are parts or conversions of its input, and never that itself.
func yieldsOtherValue(q *gojq.Query) bool {
	t := soleTerm(stripParens(q))
	return t != nil && (t.Type == gojq.TermTypeIndex || isConversion(t.Func))
}

func isConversion(f *gojq.Func) bool {
	return f != nil && (f.Name == "to_entries" || f.Name == "fromjson")
}
