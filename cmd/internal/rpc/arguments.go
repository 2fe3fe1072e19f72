package rpc

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/domain"
)

// These are the JSON Schema types that arguments can have.
const (
	typeString  = "string"
	typeInteger = "integer"
	typeBoolean = "boolean"
	typeArray   = "array"
)

// DecodeArguments checks the arguments of a tool or a method against a schema, and decodes them
// into input.
func DecodeArguments[In any](given json.RawMessage, schema *jsonschema.Schema, input *In) error {
	if len(given) == 0 || string(given) == "null" {
		given = json.RawMessage("{}")
	}
	var texts map[string]json.RawMessage
	if err := json.Unmarshal(given, &texts); err != nil || texts == nil {
		return &jsonrpc.Error{Code: jsonrpc.CodeInvalidParams, Message: "arguments is not an object"}
	}

	rewritten, err := checkArguments(texts, schema)
	if err != nil {
		return err
	}
	if rewritten {
		given = json.RawMessage(domain.JSON(texts))
	}

	if err := json.Unmarshal(given, input); err != nil {
		return domain.Invalidf("check their types", "the arguments cannot be decoded: %v", err)
	}
	return nil
}

// checkArguments checks each argument in texts against the schema. It rewrites integers that
// encoding/json would reject, such as 17.0, and reports whether it rewrote any argument. It removes
// arguments that are null, because hosts send null for an argument that was left out. A null is
// kept only where the schema allows any value.
func checkArguments(texts map[string]json.RawMessage, schema *jsonschema.Schema) (rewritten bool, err error) {
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		property := schema.Properties[name]
		switch {
		case property == nil:
			return false, domain.Invalidf("leave it out; "+describeArguments(schema), "there is no argument %q", domain.Shorten(name))
		case property.Type == "": // any value is allowed, even one that Go cannot represent
			continue
		case string(texts[name]) == "null":
			delete(texts, name)
			continue
		}

		normalized, problem := checkValue(property.Type, texts[name])
		if problem != "" {
			return false, domain.Invalidf(remedyFor(property), "%s %s %s", name, domain.Shorten(string(texts[name])), problem)
		}
		if normalized != "" {
			texts[name], rewritten = json.RawMessage(normalized), true
		}
	}

	for _, name := range schema.Required {
		if texts[name] == nil {
			return false, domain.Invalidf(remedyFor(schema.Properties[name]), "%s is missing", name)
		}
	}
	return rewritten, nil
}

// checkValue checks that a JSON value has the given type. On a mismatch, problem is a phrase for
// the error message, such as "is a string". normalized is the value in a form that encoding/json
// accepts, or "" if the value can be used as it is.
func checkValue(kind string, text json.RawMessage) (normalized, problem string) {
	actual := KindOf(text)
	mayBeInteger := actual == "number" && kind == typeInteger
	if actual != kind && !mayBeInteger {
		return "", "is " + withArticle(actual)
	}

	switch kind {
	case typeString:
		return "", checkUnicode(text)
	case typeInteger:
		return checkInteger(text)
	case typeArray:
		var values []json.RawMessage
		if err := json.Unmarshal(text, &values); err != nil {
			return "", "cannot be read"
		}
		for i, value := range values {
			element, problem := checkValue(typeInteger, value)
			if problem != "" {
				return "", "holds " + domain.Shorten(string(value)) + ", which " + problem
			}
			if element != "" {
				values[i] = json.RawMessage(element)
			}
		}
		return domain.JSON(values), ""
	}
	return "", ""
}

// checkInteger is checkValue for an integer. JSON Schema also counts 17.0 and 1e3 as integers.
func checkInteger(text json.RawMessage) (normalized, problem string) {
	if _, err := strconv.ParseInt(string(text), 10, 64); err == nil {
		return "", ""
	}
	const exact = 1 << 53 // a float64 holds every integer up to this
	switch value, err := strconv.ParseFloat(string(text), 64); {
	case err == nil && value != math.Trunc(value):
		return "", "is not an integer"
	case err != nil || math.Abs(value) > exact:
		return "", "is out of range"
	default:
		return strconv.FormatInt(int64(value), 10), ""
	}
}

// checkUnicode returns a problem if a JSON string is not valid Unicode, and otherwise "".
// encoding/json would silently replace the bad characters.
func checkUnicode(text json.RawMessage) string {
	const replacement = "\uFFFD"
	var decoded string
	err := json.Unmarshal(text, &decoded)
	intended := bytes.Count(text, []byte(replacement)) + bytes.Count(bytes.ToLower(text), []byte(`\ufffd`))
	wasReplaced := strings.Count(decoded, replacement) > intended
	if err != nil || !utf8.Valid(text) || wasReplaced {
		return "holds half of a character"
	}
	return ""
}

// KindOf returns the JSON type of a value, judging by its first character.
func KindOf(text json.RawMessage) string {
	switch text[0] {
	case '"':
		return typeString
	case '[':
		return typeArray
	case '{':
		return "object"
	case 't', 'f':
		return typeBoolean
	case 'n':
		return "null"
	}
	return "number"
}

func withArticle(kind string) string {
	switch kind {
	case "null":
		return "no value"
	case typeArray, typeInteger, "object":
		return "an " + kind
	}
	return "a " + kind
}

// remedyFor returns the remedy for an argument that is missing or wrong.
func remedyFor(property *jsonschema.Schema) string {
	what := "any value"
	switch property.Type {
	case "":
	case typeArray:
		what = "an array of integers"
	case typeBoolean:
		what = "true or false"
	default:
		what = withArticle(property.Type)
	}
	return "give " + what + " (" + property.Description + ")"
}

func describeArguments(schema *jsonschema.Schema) string {
	if len(schema.PropertyOrder) == 0 {
		return "the tool takes no arguments"
	}
	return "the tool takes " + strings.Join(schema.PropertyOrder, ", ")
}

// SchemaOf returns the JSON Schema of T.
func SchemaOf[T any]() *jsonschema.Schema {
	schema, err := jsonschema.ForType(reflect.TypeFor[T](), &jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[Document](): {Types: []string{"object", "array", "string", "number", "boolean", "null"}},
		reflect.TypeFor[[]int64]():  {Type: typeArray, Items: &jsonschema.Schema{Type: typeInteger}}, // by default, a slice may also be null
	}})
	if err != nil {
		panic(err) // T is one of our own types, so this is a bug
	}
	return schema
}

// ArgumentError prefixes an error with the name of the argument that caused it. It returns nil if
// err is nil.
func ArgumentError(name string, err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{Code: domain.CodeOf(err), Text: name, Err: err}
}
