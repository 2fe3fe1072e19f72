package mcpserver

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strconv"

	"github.com/tundish-go/tundish/domain"
)

// document is a JSON value as it was written. Some hosts cannot read a value that is
// nested very deep or has a number out of range. They get it as a text.
type document []byte

// UnmarshalJSON implements [json.Unmarshaler].
func (d *document) UnmarshalJSON(text []byte) error {
	*d = append((*d)[:0], text...)
	return nil
}

// MarshalJSON implements [json.Marshaler].
func (d document) MarshalJSON() ([]byte, error) {
	if d.plain() {
		return d, nil
	}
	return []byte(domain.JSON(string(d))), nil
}

// plainDepth is how deep a document may be nested. The usual parsers allow at least twice
// as much.
const plainDepth = 64

// plain reports whether every host can read the document.
func (d document) plain() bool {
	tokens := json.NewDecoder(bytes.NewReader(d))
	tokens.UseNumber()
	for depth := 0; ; {
		token, err := tokens.Token()
		if err != nil {
			return errors.Is(err, io.EOF)
		}
		switch token := token.(type) {
		case json.Number:
			if _, err := strconv.ParseFloat(token.String(), 64); err != nil {
				return false
			}
		case json.Delim:
			if token == '[' || token == '{' {
				depth++
			} else {
				depth--
			}
			if depth > plainDepth {
				return false
			}
		}
	}
}

// Hosts built on the TypeScript SDK close the connection at a message of 10 MiB (MCP-3).
const (
	maxAnswerBytes = 9 << 20
	maxEscape      = len(`\u003c`) // the most that JSON makes of one byte
)

// fits reports whether an answer can have the document twice: as a value, and in its text.
func (d document) fits() bool {
	if len(d) <= listBytes {
		return true
	}
	text, err := json.Marshal(domain.Escape(domain.JSON(d)))
	return err == nil && 2*len(text) <= maxAnswerBytes
}
