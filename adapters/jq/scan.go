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

// field is a node in the tree of payload fields that a simple expression reads. The root is the
// payload itself.
type field struct {
	name     string
	slot     int // index in scanner.found
	children []*field
}

// scanner finds fields in one pass over a stored payload, which is compact JSON. It assumes that
// the text is valid, and only makes sure not to read past its end.
type scanner struct {
	text   []byte
	offset int
	found  [][]byte // the JSON text of each field by slot, or nil if the payload lacks it
}

// scanValue consumes one value, and records the text of f and its children. With a nil f, it only
// skips the value.
//
// It returns false for the cases that are left to gojq: a field of a value that is neither an
// object nor null (an error in jq), a name with escapes (which might equal a wanted one), and a
// repeated name (whose last value counts).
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

// scanObject consumes an object, and records the children of f. It returns false in the same cases
// as scanValue.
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

// skipValue advances to the comma or bracket after a value, or to the end of the text. It returns
// false if the text ends inside the value.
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

// skipString advances from an opening quote to just after the closing one.
func (s *scanner) skipString() {
	for s.offset++; s.offset < len(s.text) && s.text[s.offset] != '"'; s.offset++ {
		if s.text[s.offset] == '\\' {
			s.offset++
		}
	}
	s.offset++
}

// decoder converts JSON to the Go values that gojq works with, within the limits of a meter.
type decoder struct {
	*jsontext.Decoder
	*meter
}

// decode parses one JSON value for gojq. Numbers keep all their digits.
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

// decodeValue parses the next value. The tokenizer limits the depth of the recursion.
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
		d.nodes += 3 // a map takes about as much memory as three more values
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

// parseNumber returns the gojq value for a JSON number. An integer is parsed here, once. Any other
// number stays a json.Number, so that it is printed as it was written.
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

// jqInteger returns n as an int for gojq, or as a *big.Int if it does not fit on a 32-bit system.
func jqInteger(n int64) any {
	if int64(int(n)) == n {
		return int(n)
	}
	return big.NewInt(n)
}
