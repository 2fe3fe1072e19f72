// Package rpc is the JSON-RPC connection on which the MCP server and the server for programs both run. It reads
// messages, decodes their arguments, keeps the calls in order and writes the responses. Start reading at [Conn].
//
// Pulled items count as delivered only after the response has been written. A pull therefore runs
// in a goroutine of its own, and keeps its transaction open until the connection has written the
// response. [Delivery] connects the two.
package rpc

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// MaxLineBytes is the size of the longest message that is accepted: the largest payload, plus room
// for the JSON around it.
const MaxLineBytes = app.MaxPayloadBytes + 1<<20

// pollInterval is how long a read or a write blocks before it checks whether the connection has
// been closed.
const pollInterval = 250 * time.Millisecond

// stoppedError is the error of a write that was interrupted because the connection was closed.
type stoppedError struct{}

func (stoppedError) Error() string { return "the server has ended" }

// Protocol holds what differs between the servers that use a [Conn].
type Protocol struct {
	// IsPlain is set for JSON-RPC without MCP. Requests may then be nested deeper than the SDK's
	// limit of 1000 levels, and a cancelled call gets a response.
	IsPlain bool
	// ErrorResponse builds the response to a call whose delivery has failed.
	ErrorResponse func(jsonrpc.ID, error) *jsonrpc.Response
	// FlushPending answers the calls that the server has put off. Read calls it before it waits for
	// input or rejects a message. It may be nil.
	FlushPending func()
}

// Conn is a JSON-RPC connection with one message per line. Unlike the SDK's own connection, it
// tells a pull when its response has been written, and it can be closed during a read or a write.
// Only one goroutine reads, but any may write.
type Conn struct {
	lines      *stdio.LineReader // used only by the reading goroutine, like restOfLine
	restOfLine []byte            // the unread part of a line that holds several messages
	out        netprogram.Output
	note       func(format string, args ...any)
	protocol   Protocol

	deliveries sync.WaitGroup // the goroutines that RunDelivery has started
	writeLock  chan struct{}  // a semaphore of size one, held while writing

	mu          sync.Mutex           // guards the next four fields
	openCalls   map[jsonrpc.ID]*Call // calls whose response has not begun to be written
	unanswered  int                  // how many calls have no completely written response
	lastYielded chan struct{}        // the yielded channel of the latest tool call
	allAnswered chan struct{}        // set by waitForCalls; closed when unanswered reaches 0

	inputEnded chan struct{} // closed when the input has ended
	closeOnce  sync.Once
	stopped    chan struct{} // closed by Close
}

// NewConn returns a connection on the input and output of deps.
func NewConn(deps netprogram.ServerDeps, protocol Protocol) *Conn {
	closed := make(chan struct{})
	close(closed)
	return &Conn{
		lines: &stdio.LineReader{File: deps.Input, MaxBytes: MaxLineBytes}, out: deps.Output, note: deps.Note,
		writeLock: make(chan struct{}, 1), openCalls: map[jsonrpc.ID]*Call{}, lastYielded: closed, stopped: make(chan struct{}),
		inputEnded: make(chan struct{}), protocol: protocol,
	}
}

// HasLine reports whether a whole line has arrived that Read has yet to return.
func (c *Conn) HasLine() bool { return c.lines.HasLine() }

// UseGoPoller makes Read wait without occupying a thread, if the input is a socket. That pays when most messages wake
// other goroutines. Only the reading goroutine may call it.
func (c *Conn) UseGoPoller() { c.lines.UseGoPoller() }

// InputEnded returns a channel that is closed when the input has ended.
func (c *Conn) InputEnded() <-chan struct{} { return c.inputEnded }

// Stopped returns a channel that Close closes.
func (c *Conn) Stopped() <-chan struct{} { return c.stopped }

// WaitForDeliveries waits until every use case that [Call.RunDelivery] has started has returned.
func (c *Conn) WaitForDeliveries() { c.deliveries.Wait() }

func (c *Conn) flushPending() {
	if c.protocol.FlushPending != nil {
		c.protocol.FlushPending()
	}
}

// Connect implements [sdk.Transport]. It hands this connection to the SDK.
func (c *Conn) Connect(context.Context) (sdk.Connection, error) { return c, nil }

// SessionID implements [sdk.Connection]. The id is empty, because there is only one session.
func (*Conn) SessionID() string { return "" }

// Close implements [sdk.Connection]. It is safe to call at any time, and more than once.
func (c *Conn) Close() error {
	c.closeOnce.Do(func() { close(c.stopped) })
	return nil
}

// Read implements [sdk.Connection]. It responds to invalid messages itself, and returns only valid
// ones. At the end of the input, it waits until all calls have been answered.
func (c *Conn) Read(context.Context) (jsonrpc.Message, error) {
	for {
		line, whole, err := c.nextLine()
		if err != nil {
			c.lines.Release()
		}
		switch {
		case errors.Is(err, io.EOF):
			close(c.inputEnded)
			c.waitForCalls()
			return nil, io.EOF
		case err != nil:
			return nil, err
		case !whole:
			err = c.writeError(leadingID(line), jsonrpc.CodeInvalidRequest, fmt.Sprintf("a message holds at most %d bytes", MaxLineBytes))
		case len(bytes.TrimSpace(line)) == 0:
			continue
		default:
			message, id, rest, decodeErr := decodeMessage(line, c.protocol.IsPlain)
			c.restOfLine = rest
			switch {
			case decodeErr != nil:
				err = c.writeError(id, jsonrpc.CodeParseError, whyUnreadable(line))
			case !c.admit(message):
				err = c.writeError(nil, jsonrpc.CodeInvalidRequest, "the id of the request is in use")
			default:
				c.markCancelled(message)
				return message, nil
			}
		}
		if err != nil {
			return nil, err
		}
	}
}

// nextLine returns the rest of the previous line, or else the next line. If whole is false, the
// line was too long and only its beginning is returned.
func (c *Conn) nextLine() (line []byte, whole bool, err error) {
	if rest := c.restOfLine; len(rest) > 0 {
		c.restOfLine = nil
		return rest, true, nil
	}

	if !c.lines.HasLine() {
		c.flushPending()
	}
	for {
		line, err := c.lines.Next(time.Now().Add(pollInterval))
		select {
		case <-c.stopped:
			return nil, false, io.EOF
		default:
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			if line.Long {
				return line.Text, false, nil
			}
			return bytes.Clone(line.Text), true, err
		}
	}
}

// writeError responds to an invalid message. The response has the message's id, if that is valid.
func (c *Conn) writeError(id json.RawMessage, code int64, text string) error {
	c.flushPending()
	if !isID(id) {
		id = json.RawMessage("null")
	}
	answer := `{"jsonrpc":"2.0","id":` + string(id) + `,"error":` + domain.JSON(&jsonrpc.Error{Code: code, Message: text}) + "}\n"
	return c.WriteFrame([]byte(answer))
}

// admit registers an incoming call, and reports false if an unanswered call has the same id. That
// call may be a publish that waits to share a commit, so admit answers all such publishes and tries
// again before it gives up.
func (c *Conn) admit(message jsonrpc.Message) bool {
	if c.register(message) {
		return true
	}
	c.flushPending()
	return c.register(message)
}

// register records a message that expects a response, and attaches a call to it. It returns false
// if an unanswered call has the same id, because their responses would be indistinguishable.
func (c *Conn) register(message jsonrpc.Message) bool {
	request, ok := message.(*jsonrpc.Request)
	if !ok || !request.IsCall() || request.Method == "subscriptions/listen" { // that method gets no response until the server ends
		return true
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.openCalls[request.ID] != nil {
		return false
	}

	opened := &Call{conn: c, id: request.ID, previousYielded: c.lastYielded, yielded: make(chan struct{})}
	opened.yield = sync.OnceFunc(func() { close(opened.yielded) })
	if request.Method == methodToolsCall {
		c.lastYielded = opened.yielded
	}

	c.openCalls[request.ID] = opened
	c.unanswered++
	opened.attach(request)
	return true
}

// markCancelled marks the call that a message cancels, if any. MCP forbids a response to such a
// call (MCP-7).
func (c *Conn) markCancelled(message jsonrpc.Message) {
	if target := c.CallCancelledBy(message); target != nil && !c.protocol.IsPlain {
		target.cancelled.Store(true)
	}
}

// CallCancelledBy returns the unanswered call that a message cancels, or nil.
func (c *Conn) CallCancelledBy(message jsonrpc.Message) *Call {
	id, isCancellation := cancelledID(message)
	if !isCancellation {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	return c.openCalls[id]
}

// waitForCalls waits until all calls are answered, or the connection is closed.
func (c *Conn) waitForCalls() {
	c.mu.Lock()
	allAnswered := make(chan struct{})
	if c.unanswered == 0 {
		close(allAnswered)
	} else {
		c.allAnswered = allAnswered
	}
	c.mu.Unlock()
	select {
	case <-allAnswered:
	case <-c.stopped:
	}
}
