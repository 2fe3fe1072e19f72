package rpc

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/cmd/internal/lib/jsonsplit"
	"github.com/tundish-go/tundish/domain"
)

// verbatimIDPrefix marks a request id that the SDK would corrupt, such as a large number, which it
// would parse as a float. Such an id is passed to the SDK as a string: this prefix, followed by the
// id's original JSON text (MCP-10).
const verbatimIDPrefix = "\x00"

// sdkID converts the JSON text of a request id into an id that survives a round trip through the
// SDK. encodeMessage converts it back.
func sdkID(text json.RawMessage) jsonrpc.ID {
	const exactBits = 53 // a float64 holds every integer of this size
	if number, err := strconv.ParseUint(string(text), 10, exactBits); err == nil {
		id, _ := jsonrpc.MakeID(float64(number)) // it accepts any whole number
		return id
	}

	var value any
	_ = json.Unmarshal(text, &value) // a number may be too large
	id, err := jsonrpc.MakeID(value)
	survives := err == nil && domain.JSON(id.Raw()) == string(text)
	asString, _ := value.(string)
	if !survives || strings.HasPrefix(asString, verbatimIDPrefix) {
		id, _ = jsonrpc.MakeID(verbatimIDPrefix + string(text)) // it accepts any string
	}
	return id
}

// isID reports whether a JSON value is a valid JSON-RPC id.
func isID(text json.RawMessage) bool {
	return len(text) > 0 && (KindOf(text) == typeString || KindOf(text) == "number")
}

// decodeMessage decodes the first message of a line. id is the JSON text of its id, if it has one,
// and rest is the text after the message.
//
// If isPlain is set, a valid request bypasses the SDK. Its parameters are then scanned only once,
// share the memory of line, and may be nested more deeply than the SDK allows.
func decodeMessage(line []byte, isPlain bool) (message jsonrpc.Message, id json.RawMessage, rest []byte, err error) {
	members, rest, err := jsonsplit.Members(line)
	if err != nil {
		line = truncateNesting(line)
		if members, rest, err = jsonsplit.Members(line); err != nil {
			return nil, nil, nil, err
		}
	}

	id = members["id"]
	method := members.Text("method")
	isValidRequest := members.Text("jsonrpc") == "2.0" && method != "" && (id == nil || isID(id))
	if isPlain && isValidRequest {
		message = &jsonrpc.Request{Method: method, Params: members["params"]}
	} else if message, err = jsonrpc.DecodeMessage(line[:len(line)-len(rest)]); err != nil {
		return nil, id, rest, err
	}

	request, ok := message.(*jsonrpc.Request)
	switch {
	case ok && isID(id):
		request.ID = sdkID(id)
	case ok && request.Method == methodCancelled:
		request.Params = rewriteCancelledID(request.Params)
	}
	return message, id, rest, nil
}

// leadingID returns the id of a truncated message, or nil if its first bytes contain none (IN-2).
func leadingID(start []byte) json.RawMessage {
	start = start[:min(len(start), 64<<10)]
	reader := json.NewDecoder(bytes.NewReader(start))
	if first, err := reader.Token(); err != nil || first != json.Delim('{') {
		return nil
	}
	for {
		var value json.RawMessage
		name, err := reader.Token()
		if err != nil {
			return nil
		}
		if reader.Decode(&value) != nil {
			return nil
		}
		if name != "id" {
			continue
		}

		rest := bytes.TrimSpace(start[reader.InputOffset():])
		if !bytes.HasPrefix(rest, []byte(",")) { // the value may be a truncated number
			return nil
		}
		return value
	}
}

// whyUnreadable returns the reason for refusing a line that cannot be decoded.
func whyUnreadable(line []byte) string {
	if err := domain.CheckEncoding("the line", line); err != nil {
		return err.Error()
	}
	return "the line is not one JSON-RPC message; arrays and objects in it may be nested 1000 deep"
}

// maxKeptDepth is the nesting depth at which truncateNesting cuts a request. It is deeper than any
// request with a valid payload, but within what encoding/json can parse.
const maxKeptDepth = 1100

// truncateNesting empties all arrays and objects that are nested more deeply than maxKeptDepth. The
// request can then be parsed, and gets a proper error that its payload is too deep.
func truncateNesting(line []byte) []byte {
	kept := make([]byte, 0, len(line))
	depth, inString, escaped := 0, false, false
	for _, b := range line {
		opens := !inString && (b == '[' || b == '{')
		closes := !inString && (b == ']' || b == '}')

		if closes {
			depth--
		}
		if depth <= maxKeptDepth {
			kept = append(kept, b)
		}
		if opens {
			depth++
		}

		if b == '"' && !escaped {
			inString = !inString
		}
		escaped = b == '\\' && !escaped
	}
	return kept
}

const methodCancelled = "notifications/cancelled"

// cancelledID returns the id of the call that a message cancels. ok is false if the message is not
// a valid cancellation.
func cancelledID(message jsonrpc.Message) (id jsonrpc.ID, ok bool) {
	var params struct {
		ID any `json:"requestId"`
	}
	request, ok := message.(*jsonrpc.Request)
	isCancellation := ok && !request.IsCall() && request.Method == methodCancelled
	if !isCancellation || json.Unmarshal(request.Params, &params) != nil {
		return id, false
	}
	id, err := jsonrpc.MakeID(params.ID)
	return id, err == nil
}

// rewriteCancelledID applies sdkID to the id in the parameters of a cancellation.
func rewriteCancelledID(params json.RawMessage) json.RawMessage {
	var members map[string]json.RawMessage
	if json.Unmarshal(params, &members) != nil || !isID(members["requestId"]) {
		return params
	}
	members["requestId"] = json.RawMessage(domain.JSON(sdkID(members["requestId"]).Raw()))
	return json.RawMessage(domain.JSON(members))
}

// encodeMessage encodes a message as one line. A response gets its id exactly as the host wrote it.
func encodeMessage(message jsonrpc.Message) ([]byte, error) {
	if frame, ok := frameOfResult(message); ok {
		return frame, nil
	}

	frame, err := jsonrpc.EncodeMessage(message)
	if err != nil {
		return nil, err
	}
	if response, ok := message.(*jsonrpc.Response); ok {
		if id, ok := response.ID.Raw().(string); ok && strings.HasPrefix(id, verbatimIDPrefix) {
			frame = bytes.Replace(frame, []byte(domain.JSON(id)), []byte(strings.TrimPrefix(id, verbatimIDPrefix)), 1)
		}
	}
	return append(frame, '\n'), nil
}

// frameOfResult encodes the usual response, which has a numeric id and a result on one line. The SDK would scan that
// result again. ok is false for any other message.
func frameOfResult(message jsonrpc.Message) (frame []byte, ok bool) {
	response, ok := message.(*jsonrpc.Response)
	if !ok || response.Error != nil || len(response.Result) == 0 || bytes.IndexByte(response.Result, '\n') >= 0 {
		return nil, false
	}
	id, ok := response.ID.Raw().(int64)
	if !ok {
		return nil, false
	}

	head := strconv.AppendInt([]byte(`{"jsonrpc":"2.0","id":`), id, 10)
	return bytes.Join([][]byte{head, []byte(`,"result":`), response.Result, []byte("}\n")}, nil), true
}

// ElideMiddle shortens a long text by removing its middle.
func ElideMiddle(text string) string {
	const maxBytes = 2000
	if len(text) <= maxBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxBytes/2], "") + " … " + strings.ToValidUTF8(text[len(text)-maxBytes/2:], "")
}
