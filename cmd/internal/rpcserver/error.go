package rpcserver

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// codeRefused is the JSON-RPC error code for everything but protocol errors. The error's data has a
// more specific code.
const codeRefused = -32000

// errorData is the data of a JSON-RPC error, on which a program can act (RPC-1).
type errorData struct {
	Code  string `json:"code"`
	Item  int64  `json:"item,omitempty"`
	Owner string `json:"owner,omitempty"` // the subscriber who has claimed the item
	At    int64  `json:"at,omitempty"`    // when the owner acked it
	Until int64  `json:"until,omitempty"` // when the owner's lease ends
}

// methodError converts an error into a JSON-RPC error. A nil error means that the call was
// cancelled.
func methodError(err error) *jsonrpc.Error {
	if protocol, ok := errors.AsType[*jsonrpc.Error](err); ok {
		return protocol
	}
	data := errorData{Code: codeName(err)}
	if claimed, ok := errors.AsType[*inbox.ClaimedError](err); ok {
		data.Item, data.Owner = claimed.Item, claimed.Owner
		data.At, data.Until = claimed.At, claimed.Until
	}
	if deadlock, ok := errors.AsType[*service.DeadlockError](err); ok {
		data.Code, data.Item = "deadlock", deadlock.Question
	}
	text := "the call was cancelled"
	if err != nil {
		text = domain.Escape(rpc.ElideMiddle(strings.TrimSpace(err.Error())))
	}
	return &jsonrpc.Error{Code: codeRefused, Message: text, Data: json.RawMessage(domain.JSON(data))}
}

// codeName returns the value of errorData.Code for an error. Clients compare these names.
func codeName(err error) string {
	if err == nil || errors.Is(err, context.Canceled) {
		return "cancelled"
	}

	switch domain.CodeOf(err) {
	case domain.Invalid, domain.Payload, domain.Expression:
		return "invalid"
	case domain.NotFound:
		return "not_found"
	case domain.Claimed:
		return "claimed"
	case domain.Output, domain.Deadline:
		return "unfinished" // nothing was marked as delivered
	case domain.Busy:
		return "busy"
	case domain.Full:
		return "full"
	}
	return "failed"
}
