package jq

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
)

// field is a part of a payload that is read.
type field struct {
	name     string
	slot     int // index in found
	children []*field
}

// scanner finds fields in one pass over the stored text, which is compact JSON. It
// trusts the text and only checks that it does not read past its end.
type scanner struct {
	text   []byte
	offset int
	found  [][]byte // the text of each field, or nil if it does not exist
}

// scanValue reads or, if f is nil, skips a value. It returns false if the engine is needed:
// the field of something that has no fields is an error, a name with escapes can be any
// name, and of a repeated name the last value counts.
func (s *scanner) scanValue(f *field) bool {
	start := s.offset
	if start >= len(s.text) {
		return false
	}
	if f != nil && len(f.children) > 0 && s.text[start] != 'n' {
		if s.text[start] != '{' || !s.scanObject(f) {
			return false
		}
	} else if !s.skipValue() {
		return false
	}
	if f != nil {
		s.found[f.slot] = s.text[start:s.offset]
	}
	return true
}

// scanObject reads an object.
func (s *scanner) scanObject(f *field) bool {
	for s.offset++; s.offset < len(s.text) && s.text[s.offset] != '}'; {
		if s.text[s.offset] == ',' {
			s.offset++
		}
		start := s.offset + 1
		s.skipString()
		if s.offset >= len(s.text) || s.text[s.offset] != ':' || bytes.IndexByte(s.text[start:s.offset], '\\') >= 0 {
			return false
		}
		var next *field
		for _, inner := range f.children {
			if inner.name == string(s.text[start:s.offset-1]) {
				next = inner
			}
		}
		s.offset++
		if next != nil && s.found[next.slot] != nil || !s.scanValue(next) {
			return false
		}
	}
	s.offset++
	return s.offset <= len(s.text)
}

// skipValue skips a value.
func (s *scanner) skipValue() bool {
	depth := 0
	for ; s.offset < len(s.text); s.offset++ {
		switch s.text[s.offset] {
		case '"':
			s.skipString()
			s.offset--
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth < 0 {
				return true
			}
		case ',':
			if depth == 0 {
				return true
			}
		}
	}
	return depth == 0 && s.offset == len(s.text)
}

// skipString skips a string.
func (s *scanner) skipString() {
	for s.offset++; s.offset < len(s.text) && s.text[s.offset] != '"'; s.offset++ {
		if s.text[s.offset] == '\\' {
			s.offset++
		}
	}
	s.offset++
}

// decoder converts JSON to the engine's types.
type decoder struct {
	*jsontext.Decoder
	*meter
}

// decode parses one JSON value. Numbers keep their digits.
func (m *meter) decode(text []byte) (any, error) {
	m.nodes = 0
	d := decoder{jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true)), m}
	v, err := d.decodeValue()
	if err == nil {
		if _, err = d.ReadToken(); errors.Is(err, io.EOF) {
			return v, nil
		}
	}
	return nil, fmt.Errorf("invalid JSON: %w", cmp.Or(err, errors.New("text follows the value")))
}

// decodeValue parses the next value. The tokenizer limits its depth.
func (d decoder) decodeValue() (any, error) {
	token, err := d.ReadToken()
	if d.nodes++; err != nil || d.nodes > maxNodes {
		return nil, cmp.Or(err, errors.New("it has more than 1000000 values"))
	}
	switch token.Kind() {
	case 't', 'f':
		return token.Bool(), nil
	case '"':
		text := token.String()
		d.shallowCost(text)
		return text, nil
	case '0':
		text := token.String()
		if len(text) > maxNumber {
			return nil, fmt.Errorf("a number has more than %d digits", maxNumber)
		}
		return parseNumber(text), nil
	case '[':
		array := []any{}
		for d.PeekKind() != ']' {
			v, err := d.decodeValue()
			if err != nil {
				return nil, err
			}
			array = append(array, v)
		}
		_, err = d.ReadToken()
		return array, err
	case '{':
		d.nodes += 3 // its map
		object := map[string]any{}
		for d.PeekKind() != '}' {
			name, err := d.ReadToken()
			if err != nil {
				return nil, err
			}
			key := name.String()
			if object[key], err = d.decodeValue(); err != nil {
				return nil, err
			}
		}
		d.shallowCost(object)
		_, err = d.ReadToken()
		return object, err
	}
	return nil, nil
}

// parseNumber returns a number that is printed as text. An integer is parsed only once.
func parseNumber(text string) any {
	if strings.ContainsAny(text, ".eE") || text == "-0" {
		return json.Number(text)
	}
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	n, _ := new(big.Int).SetString(text, 10)
	return n
}

// jqInteger returns n for the engine, whose int may have 32 bits.
func jqInteger(n int64) any {
	if int64(int(n)) == n {
		return int(n)
	}
	return big.NewInt(n)
}
