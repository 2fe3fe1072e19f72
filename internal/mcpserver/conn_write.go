package mcpserver

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
)

// Write implements [sdk.Connection]. It returns after the message was written. For the
// answer of a pull, it also waits for the commit, so that the next call sees what was
// delivered.
func (c *conn) Write(_ context.Context, message jsonrpc.Message) error {
	frame, err := encodeMessage(message)
	if err != nil {
		return err
	}
	response, ok := message.(*jsonrpc.Response)
	if !ok {
		return c.writeFrame(frame)
	}
	pending := c.takeCall(response.ID)
	if pending == nil {
		return c.writeFrame(frame)
	}
	defer c.markAnswered(pending)
	switch d, cancelled := pending.currentDelivery(), pending.cancelled.Load(); {
	case cancelled && d != nil:
		d.rollBack()
	case d != nil:
		return c.deliver(response.ID, d, d.frameOr(frame))
	case !cancelled:
		return c.writeFrame(frame)
	}
	return nil
}

// takeCall returns the call that is answered. Its id can be used again.
func (c *conn) takeCall(id jsonrpc.ID) *call {
	c.mu.Lock()
	defer c.mu.Unlock()
	found := c.openCalls[id]
	delete(c.openCalls, id)
	return found
}

func (c *conn) markAnswered(answered *call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	answered.yield()
	if c.unanswered--; c.unanswered == 0 && c.allAnswered != nil {
		close(c.allAnswered)
		c.allAnswered = nil
	}
}

// deliver writes the frame of a pull while the use case waits for it (MCP-4).
func (c *conn) deliver(id jsonrpc.ID, d *delivery, frame []byte) error {
	select {
	case c.writeLock <- struct{}{}:
	case <-d.ended: // its time was over before another write has ended
		return c.writeDeliveryError(id, d)
	}
	if !d.leaveWaiting(deliveryWriting) {
		<-c.writeLock
		<-d.ended
		return c.writeDeliveryError(id, d)
	}
	n, err := c.writeUntil(frame, d.deadline())
	d.written <- err
	<-d.ended
	if n > 0 && errors.Is(err, os.ErrDeadlineExceeded) { // the write lock is free now
		err = c.writeAll(frame[n:])
	}
	<-c.writeLock
	switch {
	case err != nil && n == 0 && errors.Is(err, os.ErrDeadlineExceeded):
		return c.writeDeliveryError(id, d) // the host is slow, and nothing was written
	case err != nil:
		return err
	case d.err != nil:
		c.note("the items of a pull will be delivered again, because they could not be marked: %v", d.err)
	}
	return nil
}

// writeDeliveryError writes an error as the answer of a pull whose text must not be written.
func (c *conn) writeDeliveryError(id jsonrpc.ID, d *delivery) error {
	frame, err := encodeMessage(c.errorResponse(id, d.err))
	if err != nil {
		return err
	}
	return c.writeFrame(frame)
}

// writeFrame writes a frame. It waits for a slow host until the connection is closed.
func (c *conn) writeFrame(frame []byte) error {
	select {
	case c.writeLock <- struct{}{}:
		defer func() { <-c.writeLock }()
	case <-c.stopped:
		return stoppedError{}
	}
	return c.writeAll(frame)
}

// writeAll writes a frame, or the rest of it. The caller holds the token.
func (c *conn) writeAll(frame []byte) error {
	for {
		n, err := c.writeUntil(frame, time.Now().Add(pollInterval))
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
		frame = frame[n:]
		select {
		case <-c.stopped:
			return stoppedError{}
		default:
		}
	}
}

// writeUntil writes until a time. The caller holds the token.
func (c *conn) writeUntil(frame []byte, until time.Time) (int, error) {
	if err := c.out.SetWriteDeadline(until); err != nil {
		return 0, err
	}
	return c.out.Write(frame)
}
