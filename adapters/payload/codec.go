// Package payload validates published JSON, and converts it to the canonical form that is stored. It implements
// ports.Payloads with the jsontext tokenizer; size limits are left to the application. Start with [Codec.Canonical].
package payload

import (
	"bytes"
	"errors"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/tundish-go/tundish/ports"
)

// Codec implements ports.Payloads (PUB-1). The zero value is ready to use. It is safe for concurrent use.
type Codec struct{}

var _ ports.Payloads = Codec{}

// New returns a Codec.
func New() Codec { return Codec{} }

// Canonical implements ports.Payloads. It tokenizes raw once, or twice if an object repeats a name. A maxDepth over
// 10,000 is treated as 10,000, the tokenizer's limit.
func (Codec) Canonical(raw []byte, maxDepth int) ([]byte, error) {
	out, err := canonicalize(raw)
	if err != nil {
		return nil, firstError(raw, maxDepth)
	}
	switch depth, mayRepeat := survey(out); {
	case depth > maxDepth:
		return nil, firstError(raw, maxDepth)
	case mayRepeat:
		return dropRepeatedNames(out), nil
	}
	return out, nil
}

// firstError describes the first fault of a text that is invalid or too deep.
func firstError(raw []byte, maxDepth int) error {
	tooDeepAt := findTooDeep(raw, maxDepth)
	if tooDeepAt >= 0 {
		// The rest of the text cannot matter. Either there is a syntax error before this bracket,
		// or the depth is the first error.
		raw = raw[:tooDeepAt+1]
	}

	_, err := canonicalize(raw)
	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case !ok:
		return &ports.PayloadError{Offset: -1, Reason: err.Error()}
	case tooDeepAt >= 0 && syntax.ByteOffset >= int64(tooDeepAt):
		return depthError(tooDeepAt, maxDepth)
	}
	return explainSyntaxError(raw, syntax)
}

// canonicalize returns raw as compact JSON. The encoder grows its buffer if less than a quarter of
// it is free. A payload may be large, so the buffer starts with enough spare capacity that it is
// never copied.
func canonicalize(raw []byte) ([]byte, error) {
	out := bytes.NewBuffer(make([]byte, 0, len(raw)+len(raw)/2+64))
	if err := jsontext.NewEncoder(out, jsontext.AllowDuplicateNames(true)).WriteValue(raw); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// findTooDeep returns the offset of the first bracket that is nested deeper than maxDepth, or -1.
// It does not validate raw, so the result is meaningless if a syntax error comes before that
// offset.
func findTooDeep(raw []byte, maxDepth int) int {
	maxDepth = min(maxDepth, 10_000)
	depth := 0
	for i := 0; i < len(raw); i++ {
		switch raw[i] {
		case '"':
			i = stringEnd(raw, i)
		case '[', '{':
			depth++
			if depth > maxDepth {
				return i
			}
		case ']', '}':
			depth--
		}
	}
	return -1
}
