package mcpserver

import (
	"context"
	"errors"
	"sync"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// maxWaitSeconds limits how long a call may wait.
const maxWaitSeconds = 600

// progressEvery is how often a waiting call sends a progress notification. Some hosts give up after
// a minute of silence.
const progressEvery = 10 * time.Second

// errWaitOver is the cause with which waitFor cancels a wait.
var errWaitOver = errors.New("the time to wait is over")

// waitFor lets the connection's next call begin, and then runs wait. The context of wait ends after
// the given seconds, or when the server's input ends. In both cases waitFor returns nil (MCP-7,
// RPC-4).
func waitFor(ctx context.Context, c *call, seconds int64, wait func(context.Context) error) error {
	c.yield()

	var timing sync.WaitGroup
	defer timing.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timing.Go(func() {
		select {
		case <-ctx.Done():
		case <-c.inputEnded:
		case <-time.After(time.Duration(seconds) * time.Second):
		}
		cancel(errWaitOver)
	})

	if err := wait(ctx); !errors.Is(err, errWaitOver) {
		return err
	}
	return nil
}

// reportProgress sends progress notifications until stop is called, if the request asked for them.
func reportProgress(ctx context.Context, request *sdk.CallToolRequest) (stop func()) {
	token := request.Params.GetProgressToken()
	if token == nil {
		return func() {}
	}

	var reporting sync.WaitGroup
	over := make(chan struct{})
	reporting.Go(func() {
		for waited := progressEvery; ; waited += progressEvery {
			select {
			case <-over:
				return
			case <-time.After(progressEvery):
				_ = request.Session.NotifyProgress(ctx, &sdk.ProgressNotificationParams{ProgressToken: token, Progress: waited.Seconds()})
			}
		}
	})

	return func() {
		close(over)
		reporting.Wait()
	}
}
