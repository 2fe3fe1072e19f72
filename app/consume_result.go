package app

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/worker"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// Park returns an error with which a [Handler] parks its item at once, because no attempt can
// succeed. The dead letter keeps the text of err, which may be nil. The result may be wrapped (LIB-7).
func Park(err error) error {
	if err == nil {
		err = errors.New("parked by its handler")
	}
	return parkError{err}
}

type parkError struct{ error }

func (e parkError) Unwrap() error { return e.error }

// RetryAfter returns an error with which a [Handler] asks for its item again after d and never
// sooner. The end is rounded up to a whole second, and is at least a second away. The attempt does not
// count, so this can go on for ever. The result may be wrapped (LIB-7).
func RetryAfter(d time.Duration) error { return retryError{max(1, wholeSeconds(d))} }

type retryError struct{ seconds int64 }

func (e retryError) Error() string { return fmt.Sprintf("retry after %d s", e.seconds) }

// verdict is what becomes of an item after its handler.
type verdict uint8

const (
	handled  verdict = iota // it is acked
	failed                  // it is tried again, or parked after the last attempt
	hopeless                // it is parked
	deferred                // it is tried again, and the attempt does not count
)

// result is how a handler ended.
type result struct {
	verdict verdict
	reason  string
	delay   int64 // seconds until the next attempt
}

// resultOf interprets what a handler returned. cause is that of its context. A handler that gives up
// at shutdown has not failed, but one whose program died may have killed it (LIB-2, LIB-7).
func resultOf(err, cause error) result {
	if err == nil {
		return result{}
	}
	r := result{verdict: failed, reason: fmt.Sprint(err)}
	var retry retryError
	switch {
	case errors.As(err, new(parkError)):
		r.verdict = hopeless
	case errors.As(err, &retry):
		r.verdict, r.delay = deferred, retry.seconds
	case cause != nil && !errors.Is(cause, ErrLeaseLost) && !errors.Is(err, trouble.ErrHandlerGone):
		r.verdict = deferred
	}
	return r
}

// release returns the lease that remains of a held one whose item was not handled.
func (r result) release(f inbox.ClaimFacts, at time.Time) (inbox.Lease, error) {
	l, now, delay := *f.Lease, at.Unix(), worker.WholeDelay(r.delay, at)
	switch r.verdict {
	case hopeless:
		l.Until, l.Parked = now, true
	case deferred:
		l.Owner, l.Granted, l.Until, l.Attempts = "", now, now+delay, l.Attempts-1
	case handled, failed:
		return inbox.DecideNack(f, delay, now)
	}
	return l, nil
}

// call runs the handler, and sends the job back however that ends.
func (c *consuming) call(ctx context.Context, j *job, d Delivery) {
	j.result = result{verdict: failed, reason: "the handler has ended its goroutine"}
	defer func() {
		if value := recover(); value != nil {
			j.reason = fmt.Sprint("panic: ", value)
			c.Log.ErrorContext(ctx, "the handler panicked", "item", d.ID, "panic", value, "stack", string(debug.Stack()))
		}
		if j.verdict == failed && ctx.Err() == nil { // an item that was interrupted need not wait
			j.delay = wholeSeconds(c.Backoff(d.Attempt))
		}
		j.cancel(nil)
		c.returned <- j
	}()
	err := c.handle(ctx, d)
	j.result = resultOf(err, context.Cause(ctx))
}
