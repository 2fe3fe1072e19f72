// Package payload validates published JSON, and converts it to the canonical form that is stored.
// It implements ports.Payloads with the jsontext tokenizer; size limits are left to the
// application. Start reading at [Codec.Canonical].
package payload

import (
	"bytes"
	"errors"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/tundish-go/tundish/ports"
)

// Codec implements ports.Payloads (PUB-1). The zero value is ready. It is safe for
// concurrent use.
type Codec struct{}

var _ ports.Payloads = Codec{}

// New returns a Codec.
func New() Codec { return Codec{} }

// Canonical implements ports.Payloads. It makes one pass, or three if an object repeats
// a name. Time and memory are linear in len(raw). A maxDepth over 10,000 counts as
// 10,000, the limit of the tokenizer.
func (Codec) Canonical(raw []byte, maxDepth int) ([]byte, error) {
	tooDeepAt := findTooDeep(raw, maxDepth)
	if tooDeepAt >= 0 {
		// The rest of the text cannot matter. Either there is a syntax error before this bracket,
		// or the depth is the first error.
		raw = raw[:tooDeepAt+1]
	}

	out, err := canonicalize(raw)
	if errors.Is(err, jsontext.ErrDuplicateName) {
		out, err = canonicalize(raw, jsontext.AllowDuplicateNames(true))
		if err == nil {
			return dropRepeatedNames(out), nil
		}
	}
	if err == nil {
		return out, nil
	}

	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case !ok:
		return nil, &ports.PayloadError{Offset: -1, Reason: err.Error()}
	case tooDeepAt >= 0 && syntax.ByteOffset >= int64(tooDeepAt):
		return nil, depthError(tooDeepAt, maxDepth)
	}
	return nil, explainSyntaxError(raw, syntax)
}

// canonicalize returns raw as compact JSON. The encoder grows its buffer if less than a quarter of
// it is free. A payload may be large, so the buffer starts with enough spare capacity that it is
// never copied.
func canonicalize(raw []byte, opts ...jsontext.Options) ([]byte, error) {
	out := bytes.NewBuffer(make([]byte, 0, len(raw)+len(raw)/2+64))
	if err := jsontext.NewEncoder(out, opts...).WriteValue(raw); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// findTooDeep returns the offset of the first bracket that is nested deeper than maxDepth, or -1.
// It does not validate raw, so the result is meaningless if a syntax error comes before that
// offset.
func findTooDeep(raw []byte, maxDepth int) int {
	maxDepth = min(maxDepth, 10_000)
	if brackets := bytes.Count(raw, []byte("[")) + bytes.Count(raw, []byte("{")); brackets <= maxDepth {
		return -1 // counting is many times faster than the loop below
	}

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

// stringEnd returns the offset of the quote that closes the string opened at open, or
// len(raw) if there is none.
func stringEnd(raw []byte, open int) int {
	for i := open + 1; i < len(raw); i++ {
		switch raw[i] {
		case '"':
			return i
		case '\\':
			i++ // the character after a backslash never ends the string
		}
	}
	return len(raw)
}
