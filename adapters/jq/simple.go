package jq

import (
	"slices"

	"github.com/itchyny/gojq"
)

// These limits keep the cost of a simple expression close to that of one pass over the payload.
const maxConditions, maxFields = 64, 32

// simpleExpr is an expression that can be evaluated on the stored JSON text, without gojq and
// without decoding the payload. It is either a filter that compares fields with literals, combined
// by and, or and not (PULL-14), or a template of paths and literal strings (PULL-15).
type simpleExpr struct {
	condition      *condition // of a filter
	pieces         []operand  // of a template, in order
	payload        *field     // the tree of the payload's fields that are read, or nil
	conditionCount int        // at most maxConditions
	fieldCount     int        // at most maxFields
}

// operand is a value in a simple expression: a field of the item, a field of its payload, or a
// literal string.
type operand struct {
	itemField string // such as "id" or "payload"; empty for a literal
	slot      int    // for the payload, the index in scanner.found
	literal   string
}

// condition is a node of a simple filter. Op says which kind it is:
//
//   - 0: value is neither false nor null
//   - a comparison: value is compared with literal
//   - and, or: left and right are combined
//   - a pipe, from "| not": left is negated
type condition struct {
	op          gojq.Operator
	left, right *condition
	value       operand
	literal     any
}

// parseSimpleFilter returns the filter q as a simple expression, or nil if it needs gojq.
func parseSimpleFilter(q *gojq.Query) *simpleExpr {
	expr := &simpleExpr{}
	if q = stripParens(q); isCall(q, "select", 1) { // as a filter, select(f) matches the same items as f
		q = q.Term.Func.Args[0]
	}
	if expr.condition = expr.parseCondition(q, nil); expr.condition == nil {
		return nil
	}
	return expr
}

// parseSimpleTemplate returns the template q as a simple expression, or nil if it needs gojq. Root
// is the path from the item to the template's input.
func parseSimpleTemplate(q *gojq.Query, root ...string) *simpleExpr {
	expr := &simpleExpr{}
	q = stripParens(q)
	parts := []*gojq.Query{q}
	t := bareTerm(q)
	isString := t != nil && t.Type == gojq.TermTypeString
	if isString && t.Str.Queries != nil && t.Str.Format == "" { // "a\(.b)"
		parts = t.Str.Queries
	}

	for _, part := range parts {
		text, ok := literalString(part)
		piece := operand{literal: text}
		if !ok {
			piece, ok = expr.parseOperand(stripParens(part), root)
		}
		if !ok {
			return nil
		}
		expr.pieces = append(expr.pieces, piece)
	}
	return expr
}

// requiredKey returns K for a filter of the form .key == "K", alone or as the first operand of an
// and. The store can then select the items by their key (PULL-14). Ok is false for all other
// filters.
func requiredKey(q *gojq.Query) (key string, ok bool) {
	q = stripParens(q)
	for q.Op == gojq.OpAnd && len(q.FuncDefs) == 0 {
		q = stripParens(q.Left)
	}
	first := (&simpleExpr{}).parseCondition(q, nil)
	if first == nil || first.op != gojq.OpEq || first.value.itemField != "key" {
		return "", false
	}
	key, ok = first.literal.(string)
	return key, ok
}

// parseCondition returns the condition for q, or nil if q needs gojq. Path leads from the item to
// the input of q.
func (expr *simpleExpr) parseCondition(q *gojq.Query, path []string) *condition {
	q = stripParens(q)
	expr.conditionCount++
	if expr.conditionCount > maxConditions || len(q.FuncDefs)+len(q.Patterns) > 0 {
		return nil
	}

	c := &condition{op: q.Op}
	ok := true
	switch {
	case q.Op == gojq.OpPipe && isCall(q.Right, "not", 0):
		c.left = expr.parseCondition(q.Left, path)
		c.right = c.left // never evaluated, but checked below
	case q.Op == gojq.OpPipe:
		if path, ok = pathOf(stripParens(q.Left), path); ok {
			return expr.parseCondition(q.Right, path)
		}
	case q.Op == gojq.OpAnd || q.Op == gojq.OpOr:
		c.left, c.right = expr.parseCondition(q.Left, path), expr.parseCondition(q.Right, path)
	case isComparison(q.Op):
		value, literal := stripParens(q.Left), stripParens(q.Right)
		symmetric := q.Op == gojq.OpEq || q.Op == gojq.OpNe
		if _, literalFirst := literalOf(value); literalFirst && symmetric {
			value, literal = literal, value
		}
		if c.literal, ok = literalOf(literal); ok {
			c.value, ok = expr.parseOperand(value, path)
		}
	default:
		c.value, ok = expr.parseOperand(q, path)
	}

	isLeaf := c.value.itemField != ""
	hasChildren := c.left != nil && c.right != nil
	if !ok || !isLeaf && !hasChildren {
		return nil
	}
	return c
}

// parseOperand returns the operand for the path expression q. Root is the path from the item to the
// input of q. If q reads from the payload, its fields are added to the tree expr.payload. Ok is
// false if q needs gojq.
func (expr *simpleExpr) parseOperand(q *gojq.Query, root []string) (o operand, ok bool) {
	path, ok := pathOf(q, root)
	if !ok || len(path) == 0 {
		return o, false
	}
	o.itemField = path[0]
	switch o.itemField {
	case "id", "queue", "key", "created_at":
		return o, len(path) == 1
	case "payload":
	default:
		return o, false
	}

	if expr.payload == nil {
		expr.payload, expr.fieldCount = &field{}, 1
	}
	node := expr.payload
	for _, name := range path[1:] {
		i := slices.IndexFunc(node.children, func(f *field) bool { return f.name == name })
		if i < 0 {
			i = len(node.children)
			node.children = append(node.children, &field{name: name, slot: expr.fieldCount})
			expr.fieldCount++
		}
		node = node.children[i]
	}
	o.slot = node.slot
	return o, expr.fieldCount <= maxFields
}
