package mcpserver

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/google/jsonschema-go/jsonschema"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/domain"
)

// tool is the description of a tool.
type tool struct {
	name, title, description string
	readOnly                 bool
	idempotent               bool // a second call with the same arguments changes nothing
	destructive              bool // it may replace or delete something
}

// addTool registers a tool. Its schemas come from the types. Unlike the typed tools of the
// SDK, it keeps the digits of numbers.
func addTool[In, Out any](to *sdk.Server, t tool, run func(context.Context, In) (Out, error)) {
	in := schemaOf[In]()
	definition := t.toSDK(in)
	definition.OutputSchema = schemaOf[Out]()
	to.AddTool(definition, func(ctx context.Context, request *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		var input In
		if refused, err := decodeToolArguments(request.Params.Arguments, in, &input); refused != nil || err != nil {
			return refused, err
		}
		out, err := run(ctx, input)
		if err != nil {
			return errorResult(err), nil
		}
		text := domain.Escape(domain.JSON(out))
		return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: text}}, StructuredContent: json.RawMessage(text)}, nil
	})
}

func (t tool) toSDK(in *jsonschema.Schema) *sdk.Tool {
	no := false
	return &sdk.Tool{
		Name: t.name, Title: t.title, Description: t.description, InputSchema: in,
		Annotations: &sdk.ToolAnnotations{
			Title: t.title, ReadOnlyHint: t.readOnly, IdempotentHint: t.idempotent,
			DestructiveHint: &t.destructive, OpenWorldHint: &no,
		},
	}
}

// schemaOf returns the schema of a type.
func schemaOf[T any]() *jsonschema.Schema {
	schema, err := jsonschema.ForType(reflect.TypeFor[T](), &jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[document](): {Types: []string{"object", "array", "string", "number", "boolean", "null"}},
		reflect.TypeFor[[]int64]():  {Type: typeArray, Items: &jsonschema.Schema{Type: typeInteger}}, // and not null
	}})
	if err != nil {
		panic(err) // the type is one of ours
	}
	return schema
}

// argumentError adds the argument to an error about its value.
func argumentError(name string, err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{Code: domain.CodeOf(err), Text: name, Err: err}
}

func invalid(remedy, format string, args ...any) error {
	return &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf(format, args...), Remedy: remedy}
}
