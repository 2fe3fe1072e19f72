package mcpserver

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// call is a request that has not been answered yet. Calls run in order: each begins only when the
// previous call has yielded. A call yields when it is answered or starts a long wait.
type call struct {
	id              jsonrpc.ID
	previousYielded <-chan struct{} // closed when the previous tool call has yielded
	yielded         chan struct{}   // closed when this call has yielded
	yield           func()          // closes yielded; safe to call more than once
	inputEnded      <-chan struct{} // closed when the server's input has ended

	conversation string      // the host's id for the conversation, if it sent one
	cancelled    atomic.Bool // the host has cancelled the call, so it must get no response

	// stopWaiting cancels a call of plain JSON-RPC that may wait. Only the reading goroutine uses it.
	stopWaiting context.CancelFunc

	mu       sync.Mutex
	delivery *delivery // set if the response carries items; guarded by mu
}

// setDelivery records that the call's response carries the output of d.
func (c *call) setDelivery(d *delivery) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.delivery = d
}

func (c *call) currentDelivery() *delivery {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.delivery
}

// methodToolsCall is the MCP method that calls a tool.
const methodToolsCall = "tools/call"

const callKey = "call"

// attach stores the call in a request, where callOf finds it. It uses fields that the SDK intends
// for HTTP, because the SDK passes them on to the handler unchanged.
func (c *call) attach(to *jsonrpc.Request) {
	to.Extra = &sdk.RequestExtra{TokenInfo: &auth.TokenInfo{Extra: map[string]any{callKey: c}}}
}

// callOf returns the call that attach has stored. Every request for a tool or a method has one.
func callOf(extra *sdk.RequestExtra) *call {
	found, _ := extra.TokenInfo.Extra[callKey].(*call)
	return found
}
