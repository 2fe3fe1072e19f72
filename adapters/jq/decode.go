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
	d.nodes++
	if err != nil || d.nodes > maxNodes {
		return nil, cmp.Or(err, errors.New("it has more than 1000000 values"))
	}

	switch token.Kind() {
	case 't', 'f':
		return token.Bool(), nil
	case '"':
		text := token.String()
		d.shallowCost(text) // only to update previewCost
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
		d.shallowCost(object) // only to update previewCost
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
