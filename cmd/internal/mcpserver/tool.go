package mcpserver

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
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
func addTool[In, Out any](to *sdk.Server, t tool, run func(context.Context, *rpc.Call, In) (Out, error)) {
	in := rpc.ArgumentsOf[In]()
	definition := t.toSDK(in.Schema)
	definition.OutputSchema = rpc.SchemaOf[Out]()
	to.AddTool(definition, func(ctx context.Context, request *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		var input In
		if refused, err := decodeToolArguments(request.Params.Arguments, in, &input); refused != nil || err != nil {
			return refused, err
		}
		call := rpc.CallOf(request.Extra)
		out, err := run(ctx, call, input)
		if err != nil {
			return errorResult(err), nil
		}
		return structuredResult(call, domain.Escape(domain.JSON(out))), nil
	})
}

// longResultBytes is the size from which a result bypasses the SDK.
const longResultBytes = 4 << 10

// structuredResult returns a result that has a JSON object twice: as its text, and as its structured content.
func structuredResult(c *rpc.Call, object string) *sdk.CallToolResult {
	text, structured := object, object
	if len(object) >= longResultBytes {
		text, structured = "a long text", `{"a long object":true}`
		c.ReplaceInResult(domain.JSON(text), []byte(domain.JSON(object)))
		c.ReplaceInResult(structured, []byte(object))
	}

	result := textResult(text)
	result.StructuredContent = json.RawMessage(structured)
	return result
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

// decodeToolArguments decodes the arguments of a tool into input. If they are not an object, it
// returns a protocol error. If they do not match the schema, it returns a tool result that tells
// the model what to correct (MCP-5). It does not use a schema validator, whose errors would name
// neither the argument nor the remedy.
func decodeToolArguments[In any](given json.RawMessage, arguments rpc.Arguments[In], input *In) (*sdk.CallToolResult, error) {
	err := arguments.Decode(given, input)
	if _, protocol := errors.AsType[*jsonrpc.Error](err); err == nil || protocol {
		return nil, err
	}
	return errorResult(err), nil
}

// Hosts built on the TypeScript SDK close the connection at a message of 10 MiB (MCP-3).
const (
	maxResponseBytes = 9 << 20
	maxEscapeBytes   = len(`\u003c`) // the most bytes that JSON needs to encode one byte
)
