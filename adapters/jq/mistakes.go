package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// Assigns implements ports.Expressions (CMD-3). It reports whether text uses an assignment with = as
// a condition, which is probably a mistyped ==.
func (e *Engine) Assigns(text string) bool {
	q := parseKnown(text)
	conditions := []*gojq.Query{q}
	walk(q, func(node any) bool {
		switch node := node.(type) {
		case *gojq.Func:
			if node.Name == "select" {
				conditions = append(conditions, node.Args...)
			}
		case *gojq.If:
			conditions = append(conditions, node.Cond)
		case *gojq.IfElif:
			conditions = append(conditions, node.Cond)
		}
		return true
	}, nil)
	return slices.ContainsFunc(conditions, isAssignedCondition)
}

// isAssignedCondition reports whether an assignment gives the result of q, or an operand of its "and" or "or".
func isAssignedCondition(q *gojq.Query) bool {
	if q = stripParens(q); q == nil {
		return false
	}
	switch q.Op {
	case gojq.OpPipe:
		return isAssignedCondition(q.Right)
	case gojq.OpAnd, gojq.OpOr:
		return isAssignedCondition(q.Left) || isAssignedCondition(q.Right)
	default:
		return q.Op == gojq.OpAssign
	}
}

// Stray implements ports.Expressions (CMD-3). It returns the first nonexistent item field that text reads, or "". It
// inspects only those parts of the expression whose input is known to be the item.
func (e *Engine) Stray(text string) (name string) {
	q := parseKnown(text)
	if q == nil {
		return ""
	}

	// enter returns whether the children of a node also have the item as their input.
	var enter func(node any) bool
	enter = func(node any) bool {
		switch node := node.(type) {
		case *gojq.Query:
			path, isPath := pathOf(stripParens(node.Left), nil)
			leftIsIdentity := isPath && len(path) == 0
			leftYieldsItem := leftIsIdentity || isCall(stripParens(node.Left), "select", 1)
			isPlainPipe := node.Op == gojq.OpPipe && len(node.Patterns)+len(node.FuncDefs) == 0
			if isPlainPipe && !leftYieldsItem { // the right side has another input
				walk(node.Left, enter, nil)
				return false
			}
			isAssignment := node.Op >= gojq.OpAssign // it may create the field
			return name == "" && len(node.FuncDefs) == 0 && !isAssignment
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
