package mcpserver

import (
	"context"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// delivery connects a pull, which holds the write lock, with the connection, which writes
// the answer. It is the writer to which the pull prints. Its Write returns after the
// answer was written, or when it must not be written any more (MCP-4).
type delivery struct {
	offered chan string   // the text, once
	used    atomic.Bool   // Write was called
	frame   []byte        // the whole answer, if it was made before the time to write began
	written chan error    // result of the write
	ended   chan struct{} // the use case has ended
	err     error         // its result, then

	callDone <-chan struct{} // closed if the call ends without an answer
	callErr  func() error    // the reason

	mu            sync.Mutex
	writeDeadline time.Time
	state         deliveryState
}

type deliveryState uint8

const (
	deliveryWaiting   deliveryState = iota // nobody has begun to write
	deliveryWriting                        // the connection writes, and will send the result to written
	deliveryAbandoned                      // given up: nothing must be written any more
)

func newDelivery(ctx context.Context) *delivery {
	return &delivery{
		offered: make(chan string, 1), written: make(chan error, 1), ended: make(chan struct{}),
		callDone: ctx.Done(), callErr: func() error { return context.Cause(ctx) },
	}
}

// runDelivery runs a use case that prints to a delivery. If it prints, offer returns the text
// while the transaction stays open. That ends after the connection has written the answer.
func (s *server) runDelivery(ctx context.Context, run func(*delivery) error) (text string, err error) {
	d := newDelivery(ctx)
	s.pulls.Go(func() {
		defer close(d.ended)
		d.err = run(d)
	})
	select {
	case text = <-d.offered:
		callFrom(ctx).setDelivery(d)
		return text, nil
	case <-d.ended:
		return "", d.err
	}
}

// HasReader reports whether the call can still be answered.
func (d *delivery) HasReader() bool { return d.callErr() == nil }

// rollBack rolls the use case back, and waits for that.
func (d *delivery) rollBack() {
	if d.leaveWaiting(deliveryWriting) {
		d.written <- context.Canceled
	}
	<-d.ended
}

// frameOr returns the answer to write: the one that was made before, if there is one.
func (d *delivery) frameOr(frame []byte) []byte {
	if d.frame != nil {
		return d.frame
	}
	return frame
}

// SetWriteDeadline sets the deadline of the next Write.
func (d *delivery) SetWriteDeadline(t time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.writeDeadline = t
	return nil
}

// Write hands the text over and waits until it was written. It returns at the deadline,
// unless the write has begun. That write has the same deadline.
func (d *delivery) Write(text []byte) (int, error) {
	timeout := time.NewTimer(time.Until(d.deadline()))
	defer timeout.Stop()
	if d.used.Swap(true) {
		return 0, errors.New("the call has its answer already")
	}
	d.offered <- string(text)
	err := os.ErrDeadlineExceeded
	select {
	case err = <-d.written:
		return d.outcome(text, err)
	case <-timeout.C:
	case <-d.callDone:
		err = d.callErr()
	}
	if d.leaveWaiting(deliveryAbandoned) {
		return 0, err
	}
	return d.outcome(text, <-d.written)
}

func (d *delivery) outcome(text []byte, err error) (int, error) {
	if err != nil {
		return 0, err
	}
	return len(text), nil
}

func (d *delivery) deadline() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.writeDeadline
}

// leaveWaiting changes the state from waiting. It returns false if somebody has done that before.
func (d *delivery) leaveWaiting(to deliveryState) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state != deliveryWaiting {
		return false
	}
	d.state = to
	return true
}
