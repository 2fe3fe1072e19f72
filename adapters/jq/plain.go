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

// Limits of simple expressions, so that they cost little more than one pass.
const maxConditions, maxFields = 64, 32

// simpleExpr is an expression that does not need the engine: a filter that compares fields
// with literals, joined by and, or and not (PULL-14), or a template of paths and texts
// (PULL-15).
type simpleExpr struct {
	condition      *condition
	pieces         []operand
	payload        *field // what is read of the payload, or nil
	conditionCount int
	fieldCount     int
}

// operand says where a value comes from.
type operand struct {
	itemField string // name of the item's field, or empty for a text of the expression
	slot      int    // index among the values of the payload
	literal   string
}

// condition asks whether a value is neither false nor null, or compares it with a literal.
// With a left side it joins two tests, or for a pipe, negates one.
type condition struct {
	op          gojq.Operator // 0 tests the value itself
	left, right *condition
	value       operand
	literal     any
}

// parseSimpleFilter returns the filter q as a plain one, or nil if it needs the engine.
func parseSimpleFilter(q *gojq.Query) *simpleExpr {
	p := &simpleExpr{}
	if q = stripParens(q); isCall(q, "select", 1) { // it returns the item, which is never null
		q = q.Term.Func.Args[0]
	}
	if p.condition = p.parseCondition(q, nil); p.condition == nil {
		return nil
	}
	return p
}

// parseSimpleTemplate returns the template q as a plain one, or nil if it needs the engine.
// Root is the path of its input.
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

// requiredKey returns the text of a filter .key == "text", alone or before an and (PULL-14).
func requiredKey(q *gojq.Query) (key string, ok bool) {
	for q = stripParens(q); q.Op == gojq.OpAnd && len(q.FuncDefs) == 0; q = stripParens(q.Left) {
	}
	if t := (&simpleExpr{}).parseCondition(q, nil); t != nil && t.op == gojq.OpEq && t.value.itemField == "key" {
		key, ok = t.literal.(string)
	}
	return key, ok
}

// parseCondition returns the test for q with an input at path, or nil if it needs the engine.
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

// parseOperand returns where the value of the path q comes from.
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

// scanPayload finds the values in the payload. Ok is false if the engine is needed, or if the
// time is over.
func (p *simpleExpr) scanPayload(ctx context.Context, payload []byte) (found [][]byte, ok bool) {
	if p.payload == nil {
		return nil, ctx.Err() == nil
	}
	s := scanner{text: payload, found: make([][]byte, p.fieldCount)}
	return s.found, ctx.Err() == nil && s.scanValue(p.payload) && s.offset == len(payload)
}

// match returns the same result as the engine would. Ok is false if the engine is
// needed.
func (p *simpleExpr) match(ctx context.Context, doc *ports.Document) (matched, ok bool) {
	found, ok := p.scanPayload(ctx, doc.Payload)
	if !ok {
		return false, false
	}
	return p.condition.evaluate(doc, found)
}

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

// resolve returns a value to compare with a literal. An array or object may be returned
// empty, because the result is the same.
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

// render copies the template's values from doc. Ok is false if the engine is needed,
// also for a text that is too long.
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
