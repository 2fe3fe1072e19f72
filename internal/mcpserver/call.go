package mcpserver

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// call is a request that waits for its answer.
type call struct {
	id              jsonrpc.ID
	previousYielded <-chan struct{} // closed when the call of a tool before this one is answered, or waits
	yielded         chan struct{}   // the same for this one
	yield           func()          // closes after, once
	inputEnded      <-chan struct{} // closed when the input has ended

	session   string      // the host's id of the conversation, if it sent one
	cancelled atomic.Bool // it must get no answer

	mu       sync.Mutex
	delivery *delivery // of a pull with items
}

// setDelivery sets the delivery that the answer of the call carries.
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

// methodToolsCall is the method by which tools are called.
const methodToolsCall = "tools/call"

const callKey = "call"

// attach adds the call to a request, where callOf finds it. The SDK passes these fields
// on to the handler. They are meant for HTTP, but can have any value.
func (c *call) attach(to *jsonrpc.Request) {
	to.Extra = &sdk.RequestExtra{TokenInfo: &auth.TokenInfo{Extra: map[string]any{callKey: c}}}
}

// callOf returns the call that attach has added. Each call of a tool or method has one.
func callOf(extra *sdk.RequestExtra) *call {
	found, _ := extra.TokenInfo.Extra[callKey].(*call)
	return found
}

type callContextKey struct{}

// addToContext returns a context from which callFrom gets the call.
func (c *call) addToContext(ctx context.Context) context.Context {
	return context.WithValue(ctx, callContextKey{}, c)
}

func callFrom(ctx context.Context) *call {
	found, _ := ctx.Value(callContextKey{}).(*call)
	return found
}
