package rpc

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
)

// Write implements [sdk.Connection]. It returns once the message has been written. If the message
// carries pulled items, it also waits for the pull to commit, so that the next call sees them as
// delivered.
func (c *Conn) Write(_ context.Context, message jsonrpc.Message) error {
	frame, err := encodeMessage(message)
	if err != nil {
		return err
	}
	response, ok := message.(*jsonrpc.Response)
	if !ok {
		return c.WriteFrame(frame)
	}
	pending := c.takeCall(response.ID)
	if pending == nil {
		return c.WriteFrame(frame)
	}
	defer c.markAnswered(pending)
	frame = pending.withLongValues(frame)

	d := pending.currentDelivery()
	cancelled := pending.cancelled.Load()
	switch {
	case cancelled && d != nil:
		d.rollBack()
	case d != nil:
		return c.deliver(response.ID, d, d.frameOr(frame))
	case !cancelled:
		return c.WriteFrame(frame)
	}
	return nil
}

// takeCall removes and returns the open call with an id, or nil. The host may then reuse the id.
func (c *Conn) takeCall(id jsonrpc.ID) *Call {
	c.mu.Lock()
	defer c.mu.Unlock()
	found := c.openCalls[id]
	delete(c.openCalls, id)
	return found
}

// markAnswered records that a call needs nothing more written, which lets the next call begin.
func (c *Conn) markAnswered(answered *Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	answered.yield()
	c.unanswered--
	if c.unanswered == 0 && c.allAnswered != nil {
		close(c.allAnswered)
		c.allAnswered = nil
	}
}

// deliver writes frame, the response that carries a pull's items. Meanwhile the pull keeps its
// transaction open, and waits to learn whether the write succeeded (MCP-4). If the pull's deadline
// passes before any byte is written, the call gets an error response instead. If it passes in the
// middle of the frame, the pull rolls back, but the rest of the frame is still written.
func (c *Conn) deliver(id jsonrpc.ID, d *Delivery, frame []byte) error {
	select {
	case c.writeLock <- struct{}{}:
	case <-d.ended: // the pull timed out while another write held the lock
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
	if n > 0 && errors.Is(err, os.ErrDeadlineExceeded) { // the pull has released the database, so there is no more hurry
		err = c.writeAll(frame[n:])
	}
	<-c.writeLock

	switch {
	case err != nil && n == 0 && errors.Is(err, os.ErrDeadlineExceeded):
		return c.writeDeliveryError(id, d) // the host was too slow, and nothing was written
	case err != nil:
		return err
	case d.err != nil:
		c.note("the items of a pull will be delivered again, because they could not be marked as delivered: %v", d.err)
	}
	return nil
}

// writeDeliveryError responds to a pull with its error, in place of its items.
func (c *Conn) writeDeliveryError(id jsonrpc.ID, d *Delivery) error {
	frame, err := encodeMessage(c.protocol.ErrorResponse(id, d.err))
	if err != nil {
		return err
	}
	return c.WriteFrame(frame)
}

// WriteFrame writes one encoded message. It waits for a slow host until the connection is closed.
func (c *Conn) WriteFrame(frame []byte) error {
	select {
	case c.writeLock <- struct{}{}:
		defer func() { <-c.writeLock }()
	case <-c.stopped:
		return stoppedError{}
	}
	return c.writeAll(frame)
}

// writeAll writes all of frame, unless the connection is closed first. The caller must hold
// writeLock.
func (c *Conn) writeAll(frame []byte) error {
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

// writeUntil writes as much of frame as it can before a deadline. The caller must hold writeLock.
func (c *Conn) writeUntil(frame []byte, until time.Time) (int, error) {
	if err := c.out.SetWriteDeadline(until); err != nil {
		return 0, err
	}
	return c.out.Write(frame)
}
