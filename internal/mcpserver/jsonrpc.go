package mcpserver

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/domain"
)

// exactMark begins ids that the SDK would change, because it reads numbers as floating
// point. The id as the host wrote it follows (MCP-10).
const exactMark = "\x00"

// exactID returns the id of the SDK for an id of the host.
func exactID(text json.RawMessage) jsonrpc.ID {
	var value any
	_ = json.Unmarshal(text, &value) // a number may be too large
	id, err := jsonrpc.MakeID(value)
	if written, ok := value.(string); err != nil || domain.JSON(id.Raw()) != string(text) || ok && strings.HasPrefix(written, exactMark) {
		id, _ = jsonrpc.MakeID(exactMark + string(text)) // which takes any string
	}
	return id
}

// isID reports whether a text can be an id of JSON-RPC.
func isID(text json.RawMessage) bool {
	return len(text) > 0 && (kindOf(text) == typeString || kindOf(text) == "number")
}

// decodeMessage reads the first message of a line. id is its id as the host wrote it, if
// it has one. rest is the text after the message. With deep, a request may be nested deeper
// than the SDK allows.
func decodeMessage(line []byte, deep bool) (message jsonrpc.Message, id json.RawMessage, rest []byte, err error) {
	first, id, rest, err := split(line)
	if err != nil {
		first, id, rest, _ = split(shallow(line)) // an error comes again below
	}
	if message, err = jsonrpc.DecodeMessage(first); err != nil && deep {
		message, err = decodeDeep(first)
	}
	if err != nil {
		return nil, id, rest, err
	}
	request, ok := message.(*jsonrpc.Request)
	switch {
	case ok && request.IsCall():
		request.ID = exactID(id)
	case ok && request.Method == methodCancelled:
		request.Params = exactCancel(request.Params)
	}
	return message, id, rest, nil
}

// split returns the first value of a line, its id, and what follows it.
func split(line []byte) (first []byte, id json.RawMessage, rest []byte, err error) {
	var of struct {
		ID json.RawMessage `json:"id"`
	}
	reader := json.NewDecoder(bytes.NewReader(line))
	if err := reader.Decode(&of); err != nil {
		return line, of.ID, nil, err
	}
	end := reader.InputOffset()
	return line[:end], of.ID, line[end:], nil
}

// leadingID returns the id of a message that is cut off, if its first bytes have one (IN-2).
func leadingID(start []byte) json.RawMessage {
	reader := json.NewDecoder(bytes.NewReader(start[:min(len(start), 64<<10)]))
	if first, err := reader.Token(); err != nil || first != json.Delim('{') {
		return nil
	}
	for {
		var value json.RawMessage
		name, err := reader.Token()
		if err != nil || reader.Decode(&value) != nil || !reader.More() { // the cut may be within a number
			return nil
		}
		if name == "id" {
			return value
		}
	}
}

// whyUnreadable returns the reason for refusing a line that cannot be decoded.
func whyUnreadable(line []byte) string {
	if err := domain.CheckEncoding("the line", line); err != nil {
		return err.Error()
	}
	return "the line is not one JSON-RPC message; arrays and objects in it may be nested 1000 deep"
}

// decodeDeep reads the parameters of a request without the SDK.
func decodeDeep(line []byte) (jsonrpc.Message, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(line, &members); err != nil {
		return nil, err
	}
	params := members["params"]
	delete(members, "params")
	message, err := jsonrpc.DecodeMessage([]byte(domain.JSON(members)))
	if request, ok := message.(*jsonrpc.Request); ok {
		request.Params = params
	}
	return message, err
}

// deepest is more than a request with a valid payload needs, and less than Go can read.
const deepest = 1100

// shallow empties all arrays and objects that are nested deeper. So the request can be read,
// and its payload is refused as too deep.
func shallow(line []byte) []byte {
	kept := make([]byte, 0, len(line))
	depth, text, escaped := 0, false, false
	for _, b := range line {
		opens, closes := !text && (b == '[' || b == '{'), !text && (b == ']' || b == '}')
		if closes {
			depth--
		}
		if depth <= deepest {
			kept = append(kept, b)
		}
		if opens {
			depth++
		}
		if b == '"' && !escaped {
			text = !text
		}
		escaped = b == '\\' && !escaped
	}
	return kept
}

const methodCancelled = "notifications/cancelled"

// cancelledID returns the id of the call that a message cancels.
func cancelledID(message jsonrpc.Message) (id jsonrpc.ID, ok bool) {
	var of struct {
		ID any `json:"requestId"`
	}
	request, ok := message.(*jsonrpc.Request)
	if !ok || request.IsCall() || request.Method != methodCancelled || json.Unmarshal(request.Params, &of) != nil {
		return id, false
	}
	id, err := jsonrpc.MakeID(of.ID)
	return id, err == nil
}

// exactCancel replaces the id in the notification that cancels a call by that of the SDK.
func exactCancel(params json.RawMessage) json.RawMessage {
	var members map[string]json.RawMessage
	if json.Unmarshal(params, &members) != nil || !isID(members["requestId"]) {
		return params
	}
	members["requestId"] = json.RawMessage(domain.JSON(exactID(members["requestId"]).Raw()))
	return json.RawMessage(domain.JSON(members))
}

// encodeMessage returns a message as a line, with the id as the host wrote it.
func encodeMessage(message jsonrpc.Message) ([]byte, error) {
	frame, err := jsonrpc.EncodeMessage(message)
	if err != nil {
		return nil, err
	}
	if answer, ok := message.(*jsonrpc.Response); ok {
		if id, ok := answer.ID.Raw().(string); ok && strings.HasPrefix(id, exactMark) {
			frame = bytes.Replace(frame, []byte(domain.JSON(id)), []byte(strings.TrimPrefix(id, exactMark)), 1)
		}
	}
	return append(frame, '\n'), nil
}
