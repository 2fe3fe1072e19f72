// Package deadline shares the time of a context among the steps of some work.
package deadline

import (
	"context"
	"time"
)

// Half returns a context with half of the time that ctx has left. A hook gives it to a step that may be slow, such as
// running git or waiting for a lock, so that enough time remains to pull the mail. If ctx has no deadline, Half returns
// ctx itself.
func Half(ctx context.Context) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		return context.WithTimeout(ctx, time.Until(deadline)/2)
	}
	return ctx, func() {}
}
