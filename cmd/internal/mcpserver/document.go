package mcpserver

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// document is a JSON value that keeps its original text. Some hosts cannot parse a value that is
// deeply nested or has a number out of range, so such a value is marshaled as a JSON string.
type document []byte

// UnmarshalJSON implements [json.Unmarshaler].
func (d *document) UnmarshalJSON(text []byte) error {
	*d = append((*d)[:0], text...)
	return nil
}

// MarshalJSON implements [json.Marshaler].
func (d document) MarshalJSON() ([]byte, error) {
	if d.isPortable() {
		return d, nil
	}
	return []byte(domain.JSON(string(d))), nil
}

// maxPortableDepth is how deeply a portable document may be nested. Common parsers allow at least
// twice as much.
const maxPortableDepth = 64

// isPortable reports whether every host can parse the document. It scans the bytes, because decoding the tokens
// of a large payload would cost more than all other work for its job.
func (d document) isPortable() bool {
	if !json.Valid(d) { // a stored payload may be damaged
		return false
	}

	depth := 0
	for at := 0; at < len(d); {
		next := at + 1
		switch d[at] {
		case '"':
			next = d.endOfString(at)
		case '[', '{':
			depth++
			if depth > maxPortableDepth {
				return false
			}
		case ']', '}':
			depth--
		case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9': // the sign makes no difference to the range
			next = d.endOfNumber(at)
			if _, err := strconv.ParseFloat(string(d[at:next]), 64); err != nil {
				return false
			}
		}
		at = next
	}
	return true
}

// endOfString returns the offset after the string that begins at start. The document must be valid.
func (d document) endOfString(start int) int {
	at := start + 1
	for d[at] != '"' {
		if d[at] == '\\' {
			at++
		}
		at++
	}
	return at + 1
}

// endOfNumber returns the offset after the number that begins at start.
func (d document) endOfNumber(start int) int {
	at := start
	for at < len(d) && strings.IndexByte("0123456789.eE+-", d[at]) >= 0 {
		at++
	}
	return at
}

// Hosts built on the TypeScript SDK close the connection at a message of 10 MiB (MCP-3).
const (
	maxResponseBytes = 9 << 20
	maxEscapeBytes   = len(`\u003c`) // the most bytes that JSON needs to encode one byte
)

// fitsInResponse reports whether a response has room for the document twice: once in its structured
// content, and once in its text.
func (d document) fitsInResponse() bool {
	if len(d) <= maxListBytes {
		return true
	}
	text, err := json.Marshal(domain.Escape(domain.JSON(d)))
	return err == nil && 2*len(text) <= maxResponseBytes
}
