package jq

import (
	"context"
	"fmt"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/itchyny/gojq"

	"github.com/tundish-go/tundish/ports"
)

// scanPayload returns the JSON text of each payload field that the expression reads, by slot. Ok is
// false if the payload needs gojq, or if ctx has ended.
func (expr *simpleExpr) scanPayload(ctx context.Context, payload []byte) (found [][]byte, ok bool) {
	if expr.payload == nil {
		return nil, ctx.Err() == nil
	}
	s := scanner{text: payload, found: make([][]byte, expr.fieldCount)}
	if ctx.Err() != nil || !s.scanValue(expr.payload) {
		return s.found, false
	}
	return s.found, s.offset == len(payload)
}

// match evaluates a simple filter, with the same result as gojq. If ok is false, the caller must
// use gojq instead.
func (expr *simpleExpr) match(ctx context.Context, doc *ports.Document) (matched, ok bool) {
	found, ok := expr.scanPayload(ctx, doc.Payload)
	if !ok {
		return false, false
	}
	return expr.condition.evaluate(doc, found)
}

// evaluate returns the truth of the condition. Found is the result of scanPayload. If ok is false,
// the caller must use gojq instead.
func (c *condition) evaluate(doc *ports.Document, found [][]byte) (result, ok bool) {
	if c.left != nil {
		result, ok = c.left.evaluate(doc, found)
		if c.op == gojq.OpPipe {
			return !result, ok
		}
		shortCircuits := result == (c.op == gojq.OpOr) // "true or …", or "false and …"
		if !ok || shortCircuits {
			return result, ok
		}
		return c.right.evaluate(doc, found)
	}

	v, ok := c.value.resolve(doc, found)
	if c.op == 0 {
		return v != nil && v != false, ok
	}
	return satisfies(c.op, gojq.Compare(v, c.literal)), ok
}

// satisfies reports whether a comparison operator holds for two values, given order, their result
// from gojq.Compare.
func satisfies(comparison gojq.Operator, order int) bool {
	switch comparison {
	case gojq.OpEq:
		return order == 0
	case gojq.OpNe:
		return order != 0
	case gojq.OpLt:
		return order < 0
	case gojq.OpLe:
		return order <= 0
	case gojq.OpGt:
		return order > 0
	case gojq.OpGe:
		return order >= 0
	}
	return false
}

// resolve returns the operand's value. For an array or object it returns an empty one, because the
// content does not affect a comparison with a literal. If ok is false, the caller must use gojq
// instead.
func (o *operand) resolve(doc *ports.Document, found [][]byte) (v any, ok bool) {
	switch o.itemField {
	case "":
		return o.literal, true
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

	text := found[o.slot]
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

// render evaluates a simple template. If ok is false, the caller must use gojq instead. Ok is also
// false if the result is too long, so that the evaluation with gojq reports the error.
func (expr *simpleExpr) render(ctx context.Context, doc *ports.Document) (text string, ok bool) {
	found, ok := expr.scanPayload(ctx, doc.Payload)
	var b strings.Builder
	for _, piece := range expr.pieces {
		if !ok || b.Len() > maxResult {
			return "", false
		}

		inPayload := piece.itemField == "payload" && found[piece.slot] != nil
		if inPayload && found[piece.slot][0] != '"' { // anything but a string is printed as it is stored
			b.Write(found[piece.slot])
			continue
		}

		var v any
		v, ok = piece.resolve(doc, found)
		if v == nil {
			v = "null"
		}
		fmt.Fprint(&b, v)
	}
	return strings.ToValidUTF8(b.String(), "\ufffd"), ok && b.Len() <= maxResult
}
