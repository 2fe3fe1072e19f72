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
const maxTests, maxPlaces = 64, 32

// plain is an expression that does not need the engine: a filter that compares fields
// with literals, joined by and, or and not (PULL-14), or a template of paths and texts
// (PULL-15).
type plain struct {
	test    *test
	pieces  []source
	payload *field // what is read of the payload, or nil
	tests   int
	places  int
}

// source says where a value comes from.
type source struct {
	item  string // name of the item's field, or empty for a text of the expression
	place int    // index among the values of the payload
	text  string
}

// test asks whether a value is neither false nor null, or compares it with a literal.
// With a left side it joins two tests, or for a pipe, negates one.
type test struct {
	op          gojq.Operator // 0 tests the value itself
	left, right *test
	value       source
	want        any
}

// plainFilter returns the filter q as a plain one, or nil if it needs the engine.
func plainFilter(q *gojq.Query) *plain {
	p := &plain{}
	if q = unwrap(q); isCall(q, "select", 1) { // it returns the item, which is never null
		q = q.Term.Func.Args[0]
	}
	if p.test = p.parse(q, nil); p.test == nil {
		return nil
	}
	return p
}

// plainTemplate returns the template q as a plain one, or nil if it needs the engine.
// Root is the path of its input.
func plainTemplate(q *gojq.Query, root ...string) *plain {
	p := &plain{}
	q = unwrap(q)
	parts := []*gojq.Query{q}
	if t := q.Term; t != nil && t.Type == gojq.TermTypeString && t.Str.Queries != nil && len(q.FuncDefs)+len(t.SuffixList) == 0 {
		parts = t.Str.Queries
	}
	for _, part := range parts {
		text, ok := literalString(part)
		s := source{text: text}
		if !ok {
			s, ok = p.source(unwrap(part), root)
		}
		if !ok {
			return nil
		}
		p.pieces = append(p.pieces, s)
	}
	return p
}

// keyOf returns the text of a filter .key == "text", alone or before an and (PULL-14).
func keyOf(q *gojq.Query) (key string, ok bool) {
	for q = unwrap(q); q.Op == gojq.OpAnd && len(q.FuncDefs) == 0; q = unwrap(q.Left) {
	}
	if t := (&plain{}).parse(q, nil); t != nil && t.op == gojq.OpEq && t.value.item == "key" {
		key, ok = t.want.(string)
	}
	return key, ok
}

// parse returns the test for q with an input at path, or nil if it needs the engine.
func (p *plain) parse(q *gojq.Query, path []string) *test {
	q = unwrap(q)
	if p.tests++; p.tests > maxTests || len(q.FuncDefs)+len(q.Patterns) > 0 {
		return nil
	}
	t := &test{op: q.Op}
	ok := true
	switch {
	case q.Op == gojq.OpPipe && isCall(q.Right, "not", 0):
		t.left = p.parse(q.Left, path)
		t.right = t.left
	case q.Op == gojq.OpPipe:
		if path, ok = pathOf(unwrap(q.Left), path); ok {
			return p.parse(q.Right, path)
		}
	case q.Op == gojq.OpAnd || q.Op == gojq.OpOr:
		t.left, t.right = p.parse(q.Left, path), p.parse(q.Right, path)
	case gojq.OpEq <= q.Op && q.Op <= gojq.OpLe:
		value, literal := unwrap(q.Left), unwrap(q.Right)
		if _, first := literalOf(value); first && q.Op <= gojq.OpNe {
			value, literal = literal, value
		}
		if t.want, ok = literalOf(literal); ok {
			t.value, ok = p.source(value, path)
		}
	default:
		t.value, ok = p.source(q, path)
	}
	if !ok || t.value.item == "" && (t.left == nil || t.right == nil) {
		return nil
	}
	return t
}

// source returns where the value of the path q comes from.
func (p *plain) source(q *gojq.Query, root []string) (s source, ok bool) {
	path, ok := pathOf(q, root)
	if !ok || len(path) == 0 {
		return s, false
	}
	s.item = path[0]
	switch s.item {
	case "id", "queue", "key", "created_at":
		return s, len(path) == 1
	case "payload":
	default:
		return s, false
	}
	if p.payload == nil {
		p.payload, p.places = &field{}, 1
	}
	at := p.payload
	for _, name := range path[1:] {
		i := slices.IndexFunc(at.inner, func(f *field) bool { return f.name == name })
		if i < 0 {
			i = len(at.inner)
			at.inner = append(at.inner, &field{name: name, place: p.places})
			p.places++
		}
		at = at.inner[i]
	}
	s.place = at.place
	return s, p.places <= maxPlaces
}

// read finds the values in the payload. Ok is false if the engine is needed, or if the
// time is over.
func (p *plain) read(ctx context.Context, payload []byte) (found [][]byte, ok bool) {
	if p.payload == nil {
		return nil, ctx.Err() == nil
	}
	s := scanner{text: payload, found: make([][]byte, p.places)}
	return s.found, ctx.Err() == nil && s.value(p.payload) && s.at == len(payload)
}

// match returns the same result as the engine would. Ok is false if the engine is
// needed.
func (p *plain) match(ctx context.Context, doc *ports.Document) (matched, ok bool) {
	found, ok := p.read(ctx, doc.Payload)
	if !ok {
		return false, false
	}
	return p.test.holds(doc, found)
}

func (t *test) holds(doc *ports.Document, found [][]byte) (holds, ok bool) {
	if t.left != nil {
		holds, ok = t.left.holds(doc, found)
		if t.op == gojq.OpPipe {
			return !holds, ok
		} else if !ok || holds == (t.op == gojq.OpOr) {
			return holds, ok
		}
		return t.right.holds(doc, found)
	}
	v, ok := t.value.get(doc, found)
	if t.op == 0 {
		return v != nil && v != false, ok
	}
	order := gojq.Compare(v, t.want)
	holding := [][]gojq.Operator{{gojq.OpNe, gojq.OpLt, gojq.OpLe}, {gojq.OpEq, gojq.OpLe, gojq.OpGe}, {gojq.OpNe, gojq.OpGt, gojq.OpGe}}
	return slices.Contains(holding[order+1], t.op), ok
}

// get returns a value to compare with a literal. An array or object may be returned
// empty, because the result is the same.
func (s *source) get(doc *ports.Document, found [][]byte) (v any, ok bool) {
	switch s.item {
	case "":
		return s.text, true
	case "id":
		return integer(doc.ID), true
	case "created_at":
		return integer(doc.CreatedAt), true
	case "queue":
		return doc.Queue, true
	case "key":
		if doc.Key == nil {
			return nil, true
		}
		return *doc.Key, true
	}
	text := found[s.place]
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
	return number(string(text)), len(text) <= maxNumber
}

// render copies the template's values from doc. Ok is false if the engine is needed,
// also for a text that is too long.
func (p *plain) render(ctx context.Context, doc *ports.Document) (text string, ok bool) {
	found, ok := p.read(ctx, doc.Payload)
	var b strings.Builder
	for _, s := range p.pieces {
		if !ok || b.Len() > maxResult {
			return "", false
		}
		if s.item == "payload" && found[s.place] != nil && found[s.place][0] != '"' {
			b.Write(found[s.place])
			continue
		}
		var v any
		if v, ok = s.get(doc, found); v == nil {
			v = "null"
		}
		fmt.Fprint(&b, v)
	}
	return strings.ToValidUTF8(b.String(), "\ufffd"), ok && b.Len() <= maxResult
}
