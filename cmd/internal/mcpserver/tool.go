package mcpserver

import (
	"context"
	"encoding/json"
	"reflect"

	"github.com/google/jsonschema-go/jsonschema"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/domain"
)

// tool describes an MCP tool.
type tool struct {
	name, title, description string
	readOnly                 bool
	idempotent               bool // a second call with the same arguments changes nothing
	destructive              bool // it may replace or delete something
}

// addTool registers a tool whose schemas are derived from In and Out. Unlike the SDK's typed tools,
// it does not round large numbers.
func addTool[In, Out any](to *sdk.Server, t tool, run func(context.Context, *call, In) (Out, error)) {
	in := schemaOf[In]()
	definition := t.toSDK(in)
	definition.OutputSchema = schemaOf[Out]()
	to.AddTool(definition, func(ctx context.Context, request *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		var input In
		if refused, err := decodeToolArguments(request.Params.Arguments, in, &input); refused != nil || err != nil {
			return refused, err
		}
		out, err := run(ctx, callOf(request.Extra), input)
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

// schemaOf returns the JSON Schema of T.
func schemaOf[T any]() *jsonschema.Schema {
	schema, err := jsonschema.ForType(reflect.TypeFor[T](), &jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[document](): {Types: []string{"object", "array", "string", "number", "boolean", "null"}},
		reflect.TypeFor[[]int64]():  {Type: typeArray, Items: &jsonschema.Schema{Type: typeInteger}}, // by default, a slice may also be null
	}})
	if err != nil {
		panic(err) // T is one of our own types, so this is a bug
	}
	return schema
}

// argumentError prefixes an error with the name of the argument that caused it. It returns nil if
// err is nil.
func argumentError(name string, err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{Code: domain.CodeOf(err), Text: name, Err: err}
}
