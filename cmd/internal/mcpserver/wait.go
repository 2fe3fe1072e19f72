package mcpserver

import (
	"context"
	"sync"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// progressEvery is how often a waiting call sends a progress notification. Some hosts give up after
// a minute of silence.
const progressEvery = 10 * time.Second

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
