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
	p := &simpleExpr{}
	if q = stripParens(q); isCall(q, "select", 1) { // select(f) yields the item, which is truthy, exactly if f is
		q = q.Term.Func.Args[0]
	}
	if p.condition = p.parseCondition(q, nil); p.condition == nil {
		return nil
	}
	return p
}

// parseSimpleTemplate returns the template q as a simple expression, or nil if it needs gojq. Root
// is the path from the item to the template's input.
func parseSimpleTemplate(q *gojq.Query, root ...string) *simpleExpr {
	p := &simpleExpr{}
	q = stripParens(q)
	parts := []*gojq.Query{q}
	if t := bareTerm(q); t != nil && t.Type == gojq.TermTypeString && t.Str.Queries != nil { // "a\(.b)"
		parts = t.Str.Queries
	}
	for _, part := range parts {
		text, ok := literalString(part)
		s := operand{literal: text}
		if !ok {
			s, ok = p.parseOperand(stripParens(part), root)
		}
		if !ok {
			return nil
		}
		p.pieces = append(p.pieces, s)
	}
	return p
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
func (p *simpleExpr) parseCondition(q *gojq.Query, path []string) *condition {
	q = stripParens(q)
	p.conditionCount++
	if p.conditionCount > maxConditions || len(q.FuncDefs)+len(q.Patterns) > 0 {
		return nil
	}

	t := &condition{op: q.Op}
	ok := true
	switch {
	case q.Op == gojq.OpPipe && isCall(q.Right, "not", 0):
		t.left = p.parseCondition(q.Left, path)
		t.right = t.left // never evaluated, but checked below
	case q.Op == gojq.OpPipe:
		if path, ok = pathOf(stripParens(q.Left), path); ok {
			return p.parseCondition(q.Right, path)
		}
	case q.Op == gojq.OpAnd || q.Op == gojq.OpOr:
		t.left, t.right = p.parseCondition(q.Left, path), p.parseCondition(q.Right, path)
	case isComparison(q.Op):
		value, literal := stripParens(q.Left), stripParens(q.Right)
		symmetric := q.Op == gojq.OpEq || q.Op == gojq.OpNe
		if _, literalFirst := literalOf(value); literalFirst && symmetric {
			value, literal = literal, value
		}
		if t.literal, ok = literalOf(literal); ok {
			t.value, ok = p.parseOperand(value, path)
		}
	default:
		t.value, ok = p.parseOperand(q, path)
	}

	isLeaf := t.value.itemField != ""
	hasChildren := t.left != nil && t.right != nil
	if !ok || !isLeaf && !hasChildren {
		return nil
	}
	return t
}

// parseOperand returns the operand for the path expression q, whose input is at root. It adds a
// path into the payload to p.payload. Ok is false if q needs gojq.
func (p *simpleExpr) parseOperand(q *gojq.Query, root []string) (s operand, ok bool) {
	path, ok := pathOf(q, root)
	if !ok || len(path) == 0 {
		return s, false
	}
	s.itemField = path[0]
	switch s.itemField {
	case "id", "queue", "key", "created_at":
		return s, len(path) == 1
	case "payload":
	default:
		return s, false
	}
	if p.payload == nil {
		p.payload, p.fieldCount = &field{}, 1
	}
	node := p.payload
	for _, name := range path[1:] {
		i := slices.IndexFunc(node.children, func(f *field) bool { return f.name == name })
		if i < 0 {
			i = len(node.children)
			node.children = append(node.children, &field{name: name, slot: p.fieldCount})
			p.fieldCount++
		}
		node = node.children[i]
	}
	s.slot = node.slot
	return s, p.fieldCount <= maxFields
}
