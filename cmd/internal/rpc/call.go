package rpc

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// Call is a request that has not been answered yet. Calls run in order: each begins only when the
// previous call has yielded. A call yields when it is answered or starts a long wait.
type Call struct {
	conn            *Conn
	id              jsonrpc.ID
	previousYielded <-chan struct{} // closed when the previous tool call has yielded
	yielded         chan struct{}   // closed when this call has yielded
	yield           func()          // closes yielded; safe to call more than once

	Conversation string      // the host's id for the conversation, if it sent one
	cancelled    atomic.Bool // the host has cancelled the call, so it must get no response

	// StopWaiting cancels a call of plain JSON-RPC that may wait. Only the reading goroutine uses it.
	StopWaiting context.CancelFunc

	mu       sync.Mutex // guards the fields below
	delivery *Delivery  // set if the response carries items
	standIns []standIn
}

// standIn is a short JSON value that passes through the SDK in place of a long one.
type standIn struct{ short, long []byte }

// ReplaceInResult makes the connection write long where the call's result has short. Both are JSON values on one line,
// and short must occur in the result exactly once. This keeps a long value from the SDK, which would scan it several
// times.
func (c *Call) ReplaceInResult(short string, long []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.standIns = append(c.standIns, standIn{short: []byte(short), long: long})
}

// withLongValues returns an encoded response with the replacements that ReplaceInResult has asked for. It never
// searches a long value, because that may contain any text.
func (c *Call) withLongValues(frame []byte) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.standIns) == 0 {
		return frame
	}

	// The last occurrence is the one in the result, since the host's id comes before that.
	position := func(s standIn) int { return bytes.LastIndex(frame, s.short) }
	slices.SortFunc(c.standIns, func(a, b standIn) int { return position(a) - position(b) })

	var parts [][]byte
	copied := 0
	for _, s := range c.standIns {
		if start := position(s); start >= copied { // an error response has no stand-ins
			parts = append(parts, frame[copied:start], s.long)
			copied = start + len(s.short)
		}
	}
	return bytes.Join(append(parts, frame[copied:]), nil)
}

// Yield lets the next call begin. It is safe to call more than once.
func (c *Call) Yield() { c.yield() }

// Yielded returns a channel that is closed when the call has yielded.
func (c *Call) Yielded() <-chan struct{} { return c.yielded }

// PreviousYielded returns a channel that is closed when the previous tool call has yielded.
func (c *Call) PreviousYielded() <-chan struct{} { return c.previousYielded }

// IsCancelled reports whether the host has cancelled the call, which then gets no response.
func (c *Call) IsCancelled() bool { return c.cancelled.Load() }

// setDelivery records that the call's response carries the output of d.
func (c *Call) setDelivery(d *Delivery) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.delivery = d
}

func (c *Call) currentDelivery() *Delivery {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.delivery
}

// methodToolsCall is the MCP method that calls a tool.
const methodToolsCall = "tools/call"

const callKey = "call"

// attach stores the call in a request, where CallOf finds it. It uses fields that the SDK intends
// for HTTP, because the SDK passes them on to the handler unchanged.
func (c *Call) attach(to *jsonrpc.Request) {
	to.Extra = &sdk.RequestExtra{TokenInfo: &auth.TokenInfo{Extra: map[string]any{callKey: c}}}
}

// CallOf returns the call that attach has stored. Every request for a tool or a method has one.
func CallOf(extra *sdk.RequestExtra) *Call {
	found, _ := extra.TokenInfo.Extra[callKey].(*Call)
	return found
}
