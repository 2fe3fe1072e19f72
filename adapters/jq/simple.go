package jq

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/itchyny/gojq"

	"github.com/tundish-go/tundish/ports"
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
	if t := q.Term; t != nil && t.Type == gojq.TermTypeString && t.Str.Queries != nil && len(q.FuncDefs)+len(t.SuffixList) == 0 {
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
	for q = stripParens(q); q.Op == gojq.OpAnd && len(q.FuncDefs) == 0; q = stripParens(q.Left) {
	}
	if t := (&simpleExpr{}).parseCondition(q, nil); t != nil && t.op == gojq.OpEq && t.value.itemField == "key" {
		key, ok = t.literal.(string)
	}
	return key, ok
}

// parseCondition returns the condition for q, or nil if q needs gojq. Path leads from the item to
// the input of q.
func (p *simpleExpr) parseCondition(q *gojq.Query, path []string) *condition {
	q = stripParens(q)
	if p.conditionCount++; p.conditionCount > maxConditions || len(q.FuncDefs)+len(q.Patterns) > 0 {
		return nil
	}
	t := &condition{op: q.Op}
	ok := true
	switch {
	case q.Op == gojq.OpPipe && isCall(q.Right, "not", 0):
		t.left = p.parseCondition(q.Left, path)
		t.right = t.left
	case q.Op == gojq.OpPipe:
		if path, ok = pathOf(stripParens(q.Left), path); ok {
			return p.parseCondition(q.Right, path)
		}
	case q.Op == gojq.OpAnd || q.Op == gojq.OpOr:
		t.left, t.right = p.parseCondition(q.Left, path), p.parseCondition(q.Right, path)
	case gojq.OpEq <= q.Op && q.Op <= gojq.OpLe:
		value, literal := stripParens(q.Left), stripParens(q.Right)
		if _, first := literalOf(value); first && q.Op <= gojq.OpNe {
			value, literal = literal, value
		}
		if t.literal, ok = literalOf(literal); ok {
			t.value, ok = p.parseOperand(value, path)
		}
	default:
		t.value, ok = p.parseOperand(q, path)
	}
	if !ok || t.value.itemField == "" && (t.left == nil || t.right == nil) {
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

// scanPayload returns the JSON text of each payload field that the expression reads, by slot. Ok is
// false if the payload needs gojq, or if ctx has ended.
func (p *simpleExpr) scanPayload(ctx context.Context, payload []byte) (found [][]byte, ok bool) {
	if p.payload == nil {
		return nil, ctx.Err() == nil
	}
	s := scanner{text: payload, found: make([][]byte, p.fieldCount)}
	return s.found, ctx.Err() == nil && s.scanValue(p.payload) && s.offset == len(payload)
}

// match evaluates a simple filter, with the same result as gojq. If ok is false, the caller must
// use gojq instead.
func (p *simpleExpr) match(ctx context.Context, doc *ports.Document) (matched, ok bool) {
	found, ok := p.scanPayload(ctx, doc.Payload)
	if !ok {
		return false, false
	}
	return p.condition.evaluate(doc, found)
}

// evaluate returns the truth of the condition. Found is the result of scanPayload. If ok is false,
// the caller must use gojq instead.
func (t *condition) evaluate(doc *ports.Document, found [][]byte) (result, ok bool) {
	if t.left != nil {
		result, ok = t.left.evaluate(doc, found)
		if t.op == gojq.OpPipe {
			return !result, ok
		} else if !ok || result == (t.op == gojq.OpOr) {
			return result, ok
		}
		return t.right.evaluate(doc, found)
	}
	v, ok := t.value.resolve(doc, found)
	if t.op == 0 {
		return v != nil && v != false, ok
	}
	order := gojq.Compare(v, t.literal)
	holding := [][]gojq.Operator{{gojq.OpNe, gojq.OpLt, gojq.OpLe}, {gojq.OpEq, gojq.OpLe, gojq.OpGe}, {gojq.OpNe, gojq.OpGt, gojq.OpGe}}
	return slices.Contains(holding[order+1], t.op), ok
}

// resolve returns the operand's value. An array or object is returned empty, which compares with a
// literal as the full one would. If ok is false, the caller must use gojq instead.
func (s *operand) resolve(doc *ports.Document, found [][]byte) (v any, ok bool) {
	switch s.itemField {
	case "":
		return s.literal, true
	case "id":
		return jqInteger(doc.ID), true
	case "created_at":
		return jqInteger(doc.CreatedAt), true
	case "queue":
		return doc.Queue, true
	case "key":
		if doc.Key == nil {
			return nil, true
		}
		return *doc.Key, true
	}
	text := found[s.slot]
	switch {
	case text == nil || text[0] == 'n':
		return nil, true
	case text[0] == 't' || text[0] == 'f':
		return text[0] == 't', true
	case text[0] == '[':
		return []any{}, true
	case text[0] == '{':
		return map[string]any{}, true
	case text[0] == '"':
		unquoted, err := jsontext.AppendUnquote(nil, text)
		return string(unquoted), err == nil
	}
	return parseNumber(string(text)), len(text) <= maxNumber
}

// render evaluates a simple template. If ok is false, the caller must use gojq instead. That
// includes a result that is too long, so that gojq's path reports the error.
func (p *simpleExpr) render(ctx context.Context, doc *ports.Document) (text string, ok bool) {
	found, ok := p.scanPayload(ctx, doc.Payload)
	var b strings.Builder
	for _, s := range p.pieces {
		if !ok || b.Len() > maxResult {
			return "", false
		}
		if s.itemField == "payload" && found[s.slot] != nil && found[s.slot][0] != '"' {
			b.Write(found[s.slot])
			continue
		}
		var v any
		if v, ok = s.resolve(doc, found); v == nil {
			v = "null"
		}
		fmt.Fprint(&b, v)
	}
	return strings.ToValidUTF8(b.String(), "\ufffd"), ok && b.Len() <= maxResult
}
