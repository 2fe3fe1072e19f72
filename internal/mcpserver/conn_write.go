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
	answer, ok := message.(*jsonrpc.Response)
	if !ok {
		return c.put(frame)
	}
	of := c.begin(answer.ID)
	if of == nil {
		return c.put(frame)
	}
	defer c.answered(of)
	switch d, cancelled := of.held(), of.cancelled.Load(); {
	case cancelled && d != nil:
		d.drop()
	case d != nil:
		return c.deliver(answer.ID, d, d.whole(frame))
	case !cancelled:
		return c.put(frame)
	}
	return nil
}

// begin returns the call that is answered. Its id can be used again.
func (c *conn) begin(id jsonrpc.ID) *call {
	c.mu.Lock()
	defer c.mu.Unlock()
	found := c.open[id]
	delete(c.open, id)
	return found
}

func (c *conn) answered(of *call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	of.yield()
	if c.left--; c.left == 0 && c.rest != nil {
		close(c.rest)
		c.rest = nil
	}
}

// deliver writes the frame of a pull while the use case waits for it (MCP-4).
func (c *conn) deliver(id jsonrpc.ID, d *delivery, frame []byte) error {
	select {
	case c.writer <- struct{}{}:
	case <-d.ended: // its time was over before another write has ended
		return c.putRefusal(id, d)
	}
	if !d.turn(begun) {
		<-c.writer
		<-d.ended
		return c.putRefusal(id, d)
	}
	n, err := c.writeUntil(frame, d.deadline())
	d.written <- err
	<-d.ended
	if n > 0 && errors.Is(err, os.ErrDeadlineExceeded) { // the write lock is free now
		err = c.finish(frame[n:])
	}
	<-c.writer
	switch {
	case err != nil && n == 0 && errors.Is(err, os.ErrDeadlineExceeded):
		return c.putRefusal(id, d) // the host is slow, and nothing was written
	case err != nil:
		return err
	case d.err != nil:
		c.note("the items of a pull will be delivered again, because they could not be marked: %v", d.err)
	}
	return nil
}

// putRefusal writes an error as the answer of a pull whose text must not be written.
func (c *conn) putRefusal(id jsonrpc.ID, d *delivery) error {
	frame, err := encodeMessage(c.refused(id, d.err))
	if err != nil {
		return err
	}
	return c.put(frame)
}

// put writes a frame. It waits for a slow host until the connection is closed.
func (c *conn) put(frame []byte) error {
	select {
	case c.writer <- struct{}{}:
		defer func() { <-c.writer }()
	case <-c.stopped:
		return stoppedError{}
	}
	return c.finish(frame)
}

// finish writes a frame, or the rest of it. The caller holds the token.
func (c *conn) finish(frame []byte) error {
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
