package mcpserver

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
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/stdio"
	"github.com/tundish-go/tundish/internal/netprogram"
)

// maxLineBytes is the longest message of the host: the largest payload, and the JSON around
// it.
const maxLineBytes = app.MaxPayloadBytes + 1<<20

// pollInterval is how long a read or a write waits for the host before it checks whether the
// server must end.
const pollInterval = 250 * time.Millisecond

// stoppedError is the error of a write that was interrupted by the end of the server.
type stoppedError struct{}

func (stoppedError) Error() string { return "the server has ended" }

// conn is a connection with one line of JSON per message. Unlike that of the SDK, it
// tells a pull when its answer was written, and can be closed during a read or a write.
type conn struct {
	lines      *stdio.LineReader
	restOfLine []byte // what is left of a line with several messages
	out        netprogram.Output
	note       func(format string, args ...any)
	// errorResponse answers a call whose delivery failed with an error.
	errorResponse func(jsonrpc.ID, error) *jsonrpc.Response
	// isPlainRPC is set for JSON-RPC without MCP. Requests need not fit the SDK, which reads 1000
	// levels of JSON, and a cancelled call is answered.
	isPlainRPC bool
	// flushPending answers the calls that were held back. Read calls it before it reads or refuses.
	flushPending func()

	writeLock chan struct{} // holds the token of the one who writes

	mu          sync.Mutex
	openCalls   map[jsonrpc.ID]*call // requests whose answer is not begun
	unanswered  int                  // requests whose answer is not written
	lastYielded chan struct{}        // after of the last call of a tool
	allAnswered chan struct{}        // closed when none is left, once the input has ended

	inputEnded chan struct{} // closed when the input has ended
	closeOnce  sync.Once
	stopped    chan struct{}
}

func newConn(deps netprogram.ServerDeps) *conn {
	closed := make(chan struct{})
	close(closed)
	return &conn{
		lines: &stdio.LineReader{File: deps.Input, Most: maxLineBytes}, out: deps.Output, note: deps.Note,
		writeLock: make(chan struct{}, 1), openCalls: map[jsonrpc.ID]*call{}, lastYielded: closed, stopped: make(chan struct{}),
		inputEnded:    make(chan struct{}),
		errorResponse: toolErrorResponse, flushPending: func() {},
	}
}

// transport returns the only connection.
type transport struct{ conn *conn }

// Connect implements [sdk.Transport].
func (t transport) Connect(context.Context) (sdk.Connection, error) { return t.conn, nil }

// SessionID implements [sdk.Connection]: there is one session.
func (*conn) SessionID() string { return "" }

// Close implements [sdk.Connection]. It can be called again, and at any time.
func (c *conn) Close() error {
	c.closeOnce.Do(func() { close(c.stopped) })
	return nil
}

// Read implements [sdk.Connection]. It answers invalid messages itself. At the end of the
// input, it waits until all earlier calls are answered.
func (c *conn) Read(context.Context) (jsonrpc.Message, error) {
	for {
		line, whole, err := c.nextLine()
		switch {
		case errors.Is(err, io.EOF):
			close(c.inputEnded)
			c.waitForCalls()
			return nil, io.EOF
		case err != nil:
			return nil, err
		case !whole:
			err = c.writeError(leadingID(line), jsonrpc.CodeInvalidRequest, fmt.Sprintf("a message holds at most %d bytes", maxLineBytes))
		case len(bytes.TrimSpace(line)) == 0:
			continue
		default:
			message, id, rest, decodeErr := decodeMessage(line, c.isPlainRPC)
			c.restOfLine = rest
			switch {
			case decodeErr != nil:
				err = c.writeError(id, jsonrpc.CodeParseError, whyUnreadable(line))
			case !c.admit(message):
				err = c.writeError(nil, jsonrpc.CodeInvalidRequest, "the id of the request is in use")
			default:
				c.noteCancelled(message)
				return message, nil
			}
		}
		if err != nil {
			return nil, err
		}
	}
}

// nextLine returns the next line, or the rest of the last one.
func (c *conn) nextLine() (line []byte, whole bool, err error) {
	if line, c.restOfLine = c.restOfLine, nil; len(line) > 0 {
		return line, true, nil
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

// writeError answers an invalid message, with its id if it has one.
func (c *conn) writeError(id json.RawMessage, code int64, text string) error {
	c.flushPending()
	if !isID(id) {
		id = json.RawMessage("null")
	}
	answer := `{"jsonrpc":"2.0","id":` + string(id) + `,"error":` + domain.JSON(&jsonrpc.Error{Code: code, Message: text}) + "}\n"
	return c.writeFrame([]byte(answer))
}

// admit is expect, except that a call may reuse the id of one that is only held back.
func (c *conn) admit(message jsonrpc.Message) bool {
	if c.register(message) {
		return true
	}
	c.flushPending()
	return c.register(message)
}

// register registers a call. It returns false if another call with that id is not answered
// yet, because nobody could tell their answers apart.
func (c *conn) register(message jsonrpc.Message) bool {
	request, ok := message.(*jsonrpc.Request)
	if !ok || !request.IsCall() || request.Method == "subscriptions/listen" { // it has no answer before the end
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.openCalls[request.ID] != nil {
		return false
	}
	opened := &call{id: request.ID, previousYielded: c.lastYielded, yielded: make(chan struct{}), inputEnded: c.inputEnded}
	opened.yield = sync.OnceFunc(func() { close(opened.yielded) })
	if request.Method == methodToolsCall {
		c.lastYielded = opened.yielded
	}
	c.openCalls[request.ID] = opened
	c.unanswered++
	opened.attach(request)
	return true
}

// noteCancelled marks the call that a message cancels. MCP forbids an answer to it (MCP-7).
func (c *conn) noteCancelled(message jsonrpc.Message) {
	if id, ok := cancelledID(message); ok && !c.isPlainRPC {
		c.mu.Lock()
		defer c.mu.Unlock()
		if target := c.openCalls[id]; target != nil {
			target.cancelled.Store(true)
		}
	}
}

// waitForCalls waits until all calls are answered, or the connection is closed.
func (c *conn) waitForCalls() {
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
