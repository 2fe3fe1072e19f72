package rpc

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/tundish-go/tundish/domain"
)

// Document is a JSON value that keeps its original text. Some hosts cannot parse a value that is
// deeply nested or has a number out of range, so such a value is marshaled as a JSON string.
type Document []byte

// UnmarshalJSON implements [json.Unmarshaler].
func (d *Document) UnmarshalJSON(text []byte) error {
	*d = append((*d)[:0], text...)
	return nil
}

// MarshalJSON implements [json.Marshaler].
func (d Document) MarshalJSON() ([]byte, error) {
	if d.isPortable() {
		return d, nil
	}
	return []byte(domain.JSON(string(d))), nil
}

// EncodeWithPayloads returns value as JSON, with the given payloads in its members "payload", in order. Those members
// must be empty documents. This scans each payload once, whereas encoding/json would scan it a second time, and slowly.
func EncodeWithPayloads(value any, payloads ...Document) json.RawMessage {
	const name, empty = `"payload":`, `""` // this cannot occur inside a string, where quotes are escaped
	rest := domain.JSON(value)

	size := len(rest)
	for _, payload := range payloads {
		size += len(payload)
	}

	encoded := make([]byte, 0, size)
	for _, payload := range payloads {
		var before string
		before, rest, _ = strings.Cut(rest, name+empty)
		encoded = append(encoded, before+name...)
		encoded = append(encoded, payload.inOneLine()...)
	}
	return append(encoded, rest...)
}

// inOneLine returns the document as MarshalJSON does, but without line breaks. A stored payload has none.
func (d Document) inOneLine() []byte {
	if bytes.IndexByte(d, '\n') < 0 && d.isPortable() {
		return d
	}
	return []byte(domain.JSON(d))
}

// MaxPortableDepth is how deeply a portable document may be nested. Common parsers allow at least
// twice as much.
const MaxPortableDepth = 64

// isPortable reports whether every host can parse the document. That excludes a stored payload that is damaged.
func (d Document) isPortable() bool {
	// The decoder reads a bytes.Buffer in place, whereas it would copy from another reader.
	tokens := jsontext.NewDecoder(bytes.NewBuffer(d), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for {
		token, err := tokens.ReadToken()
		if err != nil {
			return false
		}
		if tokens.StackDepth() > MaxPortableDepth || isOutOfRange(token) {
			return false
		}
		if isComplete := tokens.StackDepth() == 0; isComplete {
			_, err := tokens.ReadToken()
			return errors.Is(err, io.EOF)
		}
	}
}

// isOutOfRange reports whether a token is a number that is too large for a float64.
func isOutOfRange(token jsontext.Token) bool {
	if token.Kind() != jsontext.KindNumber {
		return false
	}
	_, err := token.Float()
	return err != nil
}
