// Package jsonsplit takes a JSON object or array apart without decoding its values. It scans the text once and copies
// nothing, whereas encoding/json scans it twice and copies each value. So a front end can reach the fields around a
// large payload cheaply.
//
// Like encoding/json, it accepts repeated names and invalid Unicode. Whoever uses a value decides about those.
package jsonsplit

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/go-json-experiment/json/jsontext"
)

var errWrongKind = errors.New("the JSON value is of another kind")

// Object holds the members of a JSON object. The values share the memory of its text.
type Object map[string]json.RawMessage

// Members splits the object with which text begins. Of a repeated name, the last value counts. rest is the text after
// the object.
func Members(text []byte) (members Object, rest []byte, err error) {
	members = Object{}
	rest, err = split(text, jsontext.KindBeginObject, func(name string, value []byte) { members[name] = value })
	if err != nil {
		return nil, nil, err
	}
	return members, rest, nil
}

// Elements splits the array with which text begins. The elements share the memory of text.
func Elements(text []byte) (elements []json.RawMessage, err error) {
	_, err = split(text, jsontext.KindBeginArray, func(_ string, value []byte) { elements = append(elements, value) })
	if err != nil {
		return nil, err
	}
	return elements, nil
}

// Object splits the member with a name. The result is nil if that is missing or is not an object.
func (o Object) Object(name string) Object {
	members, _, _ := Members(o[name])
	return members
}

// Text decodes the member with a name. The result is "" if that is missing or is not a string.
func (o Object) Text(name string) string {
	decoded, _ := jsontext.AppendUnquote(nil, o[name]) // it replaces invalid Unicode, and returns nothing for another kind
	return string(decoded)
}

// split passes each member or element of the value with which text begins to yield, and returns the text after it.
func split(text []byte, kind jsontext.Kind, yield func(name string, value []byte)) (rest []byte, err error) {
	// The decoder reads a bytes.Buffer in place, whereas it would copy from another reader.
	decoder := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	first, err := decoder.ReadToken()
	if err != nil {
		return nil, err
	}
	if first.Kind() != kind {
		return nil, errWrongKind
	}

	for next := decoder.PeekKind(); next != jsontext.KindEndObject && next != jsontext.KindEndArray; next = decoder.PeekKind() {
		name := ""
		if kind == jsontext.KindBeginObject {
			token, err := decoder.ReadToken()
			if err != nil {
				return nil, err
			}
			name = token.String()
		}

		value, err := decoder.ReadValue()
		if err != nil {
			return nil, err
		}
		end := int(decoder.InputOffset())
		yield(name, text[end-len(value):end:end]) // the decoder's own slice is valid only until its next call
	}

	if _, err := decoder.ReadToken(); err != nil {
		return nil, err
	}
	return text[decoder.InputOffset():], nil
}
