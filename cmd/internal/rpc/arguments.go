package rpc

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/google/jsonschema-go/jsonschema"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/cmd/internal/lib/jsonsplit"
	"github.com/tundish-go/tundish/domain"
)

// These are the JSON Schema types that arguments can have.
const (
	typeString  = "string"
	typeInteger = "integer"
	typeBoolean = "boolean"
	typeArray   = "array"
)

// Arguments checks and decodes the arguments of a tool or a method, which are the fields of the struct In. It is safe
// for concurrent use.
type Arguments[In any] struct {
	Schema *jsonschema.Schema
	fields map[string][]int // the index of each field of In, by its name in JSON
}

// ArgumentsOf returns the Arguments for the struct In.
func ArgumentsOf[In any]() Arguments[In] {
	fields := map[string][]int{}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[In]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields[cmp.Or(name, field.Name)] = field.Index
	}
	return Arguments[In]{Schema: SchemaOf[In](), fields: fields}
}

// Requiring returns the same arguments, of which only the named ones are required.
func (a Arguments[In]) Requiring(names ...string) Arguments[In] {
	schema := *a.Schema
	schema.Required = names
	return Arguments[In]{Schema: &schema, fields: a.fields}
}

// Decode checks the given arguments against the schema, and decodes them into input. It scans a [Document] once, and
// does not copy it, so the caller must not change given afterward.
func (a Arguments[In]) Decode(given json.RawMessage, input *In) error {
	if len(given) == 0 || string(given) == "null" {
		given = json.RawMessage("{}")
	}
	texts, _, err := jsonsplit.Members(given)
	if err != nil {
		return &jsonrpc.Error{Code: jsonrpc.CodeInvalidParams, Message: "arguments is not an object"}
	}
	if err := checkArguments(texts, a.Schema); err != nil {
		return err
	}

	if err := a.setFields(texts, input); err != nil {
		return domain.Invalidf("check their types", "the arguments cannot be decoded: %v", err)
	}
	return nil
}

// setFields decodes checked arguments into the fields of input, unless that has its own way to decode them.
func (a Arguments[In]) setFields(texts jsonsplit.Object, input *In) error {
	if custom, ok := any(input).(json.Unmarshaler); ok {
		return custom.UnmarshalJSON([]byte(domain.JSON(texts)))
	}

	fields := reflect.ValueOf(input).Elem()
	for name, text := range texts {
		switch field := fields.FieldByIndex(a.fields[name]).Addr().Interface().(type) {
		case *Document:
			*field = Document(text)
		case *string:
			*field = texts.Text(name)
		default:
			if err := json.Unmarshal(text, field); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkArguments checks each argument in texts against the schema. It rewrites integers that
// encoding/json would reject, such as 17.0. It removes arguments that are null, because hosts send
// null for an argument that was left out. A null is kept only where the schema allows any value.
func checkArguments(texts jsonsplit.Object, schema *jsonschema.Schema) error {
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		property := schema.Properties[name]
		switch {
		case property == nil:
			return domain.Invalidf("leave it out; "+describeArguments(schema), "there is no argument %q", domain.Shorten(name))
		case property.Type == "": // any value is allowed, even one that Go cannot represent
			continue
		case string(texts[name]) == "null":
			delete(texts, name)
			continue
		}

		normalized, problem := checkValue(property.Type, texts[name])
		if problem != "" {
			return domain.Invalidf(remedyFor(property), "%s %s %s", name, domain.Shorten(string(texts[name])), problem)
		}
		if normalized != "" {
			texts[name] = json.RawMessage(normalized)
		}
	}

	for _, name := range schema.Required {
		if texts[name] == nil {
			return domain.Invalidf(remedyFor(schema.Properties[name]), "%s is missing", name)
		}
	}
	return nil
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
	if _, err := jsontext.AppendUnquote(nil, text); err != nil {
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
