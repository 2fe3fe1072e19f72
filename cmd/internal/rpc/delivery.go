package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/internal/lib/activetime"
)

// Delivery is the io.Writer to which a pull prints. It connects the pull, which holds the
// database's write lock, with the connection, which writes the response. Its Write returns only
// once the response has been written or abandoned, so the pull commits only what the host has
// received (MCP-4).
type Delivery struct {
	output    chan string   // receives the pull's output, at most once
	hasOutput atomic.Bool   // Write has been called
	frame     []byte        // the encoded response, if the pull prepared it before calling Write
	written   chan error    // receives the result of the connection's write
	ended     chan struct{} // closed when the pull has returned
	err       error         // the pull's result; valid once ended is closed

	callID   jsonrpc.ID
	callDone <-chan struct{} // closed when the call's context ends
	callErr  func() error    // returns why the call's context ended, or nil if it has not

	mu            sync.Mutex // guards the fields below
	writeDeadline time.Time
	state         deliveryState
}

type deliveryState uint8

const (
	deliveryWaiting   deliveryState = iota // the connection has not begun to write
	deliveryWriting                        // the connection has taken over, and will send its result to written
	deliveryAbandoned                      // the pull has given up, so its output must not be written
)

func newDelivery(ctx context.Context, callID jsonrpc.ID) *Delivery {
	return &Delivery{
		output: make(chan string, 1), written: make(chan error, 1), ended: make(chan struct{}),
		callID: callID, callDone: ctx.Done(), callErr: func() error { return context.Cause(ctx) },
	}
}

// RunDelivery starts run, a use case such as a pull, in another goroutine. If run prints to the
// delivery, RunDelivery returns the text while run's transaction is still open. The transaction
// ends after the connection has written the call's response. If run prints nothing, RunDelivery
// returns its error.
func (c *Call) RunDelivery(ctx context.Context, run func(*Delivery) error) (text string, err error) {
	d := newDelivery(ctx, c.id)
	c.conn.deliveries.Go(func() {
		defer close(d.ended)
		d.err = run(d)
	})
	select {
	case text = <-d.output:
		c.setDelivery(d)
		return text, nil
	case <-d.ended:
		return "", d.err
	}
}

// HasReader reports whether the call can still be answered.
func (d *Delivery) HasReader() bool { return d.callErr() == nil }

// HasOutput reports whether Write has been called.
func (d *Delivery) HasOutput() bool { return d.hasOutput.Load() }

// SetResult encodes the call's response ahead of Write, whose text is then not sent. A large result takes long to
// encode, and that must not count against the write deadline.
func (d *Delivery) SetResult(result json.RawMessage) (err error) {
	d.frame, err = encodeMessage(&jsonrpc.Response{ID: d.callID, Result: result})
	return err
}

// rollBack makes the pull fail, and waits until it has returned.
func (d *Delivery) rollBack() {
	if d.leaveWaiting(deliveryWriting) {
		d.written <- context.Canceled
	}
	<-d.ended
}

// frameOr returns the response that the pull prepared, or frame if there is none.
func (d *Delivery) frameOr(frame []byte) []byte {
	if d.frame != nil {
		return d.frame
	}
	return frame
}

// SetWriteDeadline sets the deadline of the next Write.
func (d *Delivery) SetWriteDeadline(t time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.writeDeadline = t
	return nil
}

// Write hands the text to the call's handler, and waits until the connection has written the
// response. It gives up at the deadline or when the call ends, unless the connection has begun to
// write. That write has the same deadline.
func (d *Delivery) Write(text []byte) (int, error) {
	timeout, stop := activetime.WithTimeout(context.Background(), time.Until(d.deadline()))
	defer stop()
	if d.hasOutput.Swap(true) {
		return 0, errors.New("the call has its answer already")
	}

	d.output <- string(text)
	err := os.ErrDeadlineExceeded
	select {
	case err = <-d.written:
		return d.writeResult(text, err)
	case <-timeout.Done():
	case <-d.callDone:
		err = d.callErr()
	}

	if d.leaveWaiting(deliveryAbandoned) {
		return 0, err
	}
	return d.writeResult(text, <-d.written)
}

func (d *Delivery) writeResult(text []byte, err error) (int, error) {
	if err != nil {
		return 0, err
	}
	return len(text), nil
}

func (d *Delivery) deadline() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.writeDeadline
}

// leaveWaiting changes the state from deliveryWaiting to another one. It returns false if the state
// has been changed already. This decides the race between the connection starting to write and the
// pull giving up.
func (d *Delivery) leaveWaiting(to deliveryState) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state != deliveryWaiting {
		return false
	}
	d.state = to
	return true
}
