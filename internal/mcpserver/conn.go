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

// maxLine is the longest message of the host: the largest payload, and the JSON around
// it.
const maxLine = app.MaxPayloadBytes + 1<<20

// pollInterval is how long a read or a write waits for the host before it checks whether the
// server must end.
const pollInterval = 250 * time.Millisecond

// stoppedError is the error of a write that was interrupted by the end of the server.
type stoppedError struct{}

func (stoppedError) Error() string { return "the server has ended" }

// conn is a connection with one line of JSON per message. Unlike that of the SDK, it
// tells a pull when its answer was written, and can be closed during a read or a write.
type conn struct {
	lines *stdio.LineReader
	more  []byte // what is left of a line with several messages
	out   netprogram.Output
	note  func(format string, args ...any)
	// refused answers a call whose delivery failed with an error.
	refused func(jsonrpc.ID, error) *jsonrpc.Response
	// plain is set for JSON-RPC without MCP. Requests need not fit the SDK, which reads 1000
	// levels of JSON, and a cancelled call is answered.
	plain bool
	// flush answers the calls that were held back. Read calls it before it reads or refuses.
	flush func()

	writer chan struct{} // holds the token of the one who writes

	mu   sync.Mutex
	open map[jsonrpc.ID]*call // requests whose answer is not begun
	left int                  // requests whose answer is not written
	last chan struct{}        // after of the last call of a tool
	rest chan struct{}        // closed when none is left, once the input has ended

	ended   chan struct{} // closed when the input has ended
	once    sync.Once
	stopped chan struct{}
}

func newConn(deps netprogram.ServerDeps) *conn {
	closed := make(chan struct{})
	close(closed)
	return &conn{
		lines: &stdio.LineReader{File: deps.Input, Most: maxLine}, out: deps.Output, note: deps.Note,
		writer: make(chan struct{}, 1), open: map[jsonrpc.ID]*call{}, last: closed, stopped: make(chan struct{}),
		ended:   make(chan struct{}),
		refused: refusedTool, flush: func() {},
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
	c.once.Do(func() { close(c.stopped) })
	return nil
}

// Read implements [sdk.Connection]. It answers invalid messages itself. At the end of the
// input, it waits until all earlier calls are answered.
func (c *conn) Read(context.Context) (jsonrpc.Message, error) {
	for {
		line, whole, err := c.next()
		switch {
		case errors.Is(err, io.EOF):
			close(c.ended)
			c.settle()
			return nil, io.EOF
		case err != nil:
			return nil, err
		case !whole:
			err = c.refuse(leadingID(line), jsonrpc.CodeInvalidRequest, fmt.Sprintf("a message holds at most %d bytes", maxLine))
		case len(bytes.TrimSpace(line)) == 0:
			continue
		default:
			message, id, rest, decoded := decodeMessage(line, c.plain)
			c.more = rest
			switch {
			case decoded != nil:
				err = c.refuse(id, jsonrpc.CodeParseError, whyUnreadable(line))
			case !c.admit(message):
				err = c.refuse(nil, jsonrpc.CodeInvalidRequest, "the id of the request is in use")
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

// next returns the next line, or the rest of the last one.
func (c *conn) next() (line []byte, whole bool, err error) {
	if line, c.more = c.more, nil; len(line) > 0 {
		return line, true, nil
	}
	if !c.lines.HasLine() {
		c.flush()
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

// refuse answers an invalid message, with its id if it has one.
func (c *conn) refuse(id json.RawMessage, code int64, text string) error {
	c.flush()
	if !isID(id) {
		id = json.RawMessage("null")
	}
	answer := `{"jsonrpc":"2.0","id":` + string(id) + `,"error":` + domain.JSON(&jsonrpc.Error{Code: code, Message: text}) + "}\n"
	return c.put([]byte(answer))
}

// admit is expect, except that a call may reuse the id of one that is only held back.
func (c *conn) admit(message jsonrpc.Message) bool {
	if c.expect(message) {
		return true
	}
	c.flush()
	return c.expect(message)
}

// expect registers a call. It returns false if another call with that id is not answered
// yet, because nobody could tell their answers apart.
func (c *conn) expect(message jsonrpc.Message) bool {
	request, ok := message.(*jsonrpc.Request)
	if !ok || !request.IsCall() || request.Method == "subscriptions/listen" { // it has no answer before the end
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open[request.ID] != nil {
		return false
	}
	made := &call{id: request.ID, before: c.last, after: make(chan struct{}), last: c.ended}
	made.yield = sync.OnceFunc(func() { close(made.after) })
	if request.Method == methodCall {
		c.last = made.after
	}
	c.open[request.ID] = made
	c.left++
	made.attach(request)
	return true
}

// noteCancelled marks the call that a message cancels. MCP forbids an answer to it (MCP-7).
func (c *conn) noteCancelled(message jsonrpc.Message) {
	if id, ok := cancelledID(message); ok && !c.plain {
		c.mu.Lock()
		defer c.mu.Unlock()
		if of := c.open[id]; of != nil {
			of.cancelled.Store(true)
		}
	}
}

// settle waits until all calls are answered, or the connection is closed.
func (c *conn) settle() {
	c.mu.Lock()
	rest := make(chan struct{})
	if c.left == 0 {
		close(rest)
	} else {
		c.rest = rest
	}
	c.mu.Unlock()
	select {
	case <-rest:
	case <-c.stopped:
	}
}
