package rpc

import (
	"context"
	"errors"
	"sync"
	"time"
)

// MaxWaitSeconds limits how long a call may wait.
const MaxWaitSeconds = 600

// errWaitOver is the cause with which WaitFor cancels a wait.
var errWaitOver = errors.New("the time to wait is over")

// WaitFor lets the connection's next call begin, and then runs wait. The context of wait ends after
// the given seconds, or when the server's input ends. In both cases WaitFor returns nil (MCP-7,
// RPC-4).
func (c *Call) WaitFor(ctx context.Context, seconds int64, wait func(context.Context) error) error {
	c.yield()

	var timing sync.WaitGroup
	defer timing.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timing.Go(func() {
		select {
		case <-ctx.Done():
		case <-c.conn.inputEnded:
		case <-time.After(time.Duration(seconds) * time.Second):
		}
		cancel(errWaitOver)
	})

	if err := wait(ctx); !errors.Is(err, errWaitOver) {
		return err
	}
	return nil
}
