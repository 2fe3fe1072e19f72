// Package activetime limits work by the time during which this process is active.
//
// A plain timeout also runs out while the process is suspended, as by Ctrl-Z, a paused container or an overloaded
// machine. The work then fails, although it has had no time. So use this package for a short limit that guards against
// slow work. Use a plain timeout if another process keeps the same deadline, as with a lease or a host's hook.
package activetime

import (
	"context"
	"time"
)

// steps is the number of timers into which a limit is divided. Each starts only when the one before has fired.
const steps = 4

// WithTimeout returns a context that ends after limit, with the cause [context.DeadlineExceeded]. A suspension
// uses up at most a quarter of the limit, however long it lasts. The caller must call stop.
//
// The context has no deadline of its own, and its Err is [context.Canceled]. So it does not suit a call of a store,
// which sets its waits by the deadline.
func WithTimeout(ctx context.Context, limit time.Duration) (limited context.Context, stop func()) {
	limited, end := context.WithCancelCause(ctx)
	go func() {
		for range steps {
			select {
			case <-time.After(limit / steps):
			case <-limited.Done():
				return
			}
		}
		end(context.DeadlineExceeded)
	}()
	return limited, func() { end(nil) }
}
