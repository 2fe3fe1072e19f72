package app

import (
	"context"
	"errors"
	"time"

	"github.com/tundish-go/tundish/ports"
)

// errOutOfTime ends an evaluation when its part of the scan time is over, while the
// pull still has time.
var errOutOfTime = errors.New("not finished in time")

// Limits of a scan (PULL-14).
const (
	scanTime  = 100 * time.Millisecond // of a whole pull, after the first step
	firstTime = 2 * time.Second        // of a first step
	finalTime = 10 * time.Millisecond  // the least that a final attempt gets
)

// watch measures the time that a pull spends on expressions.
type watch struct {
	clock ports.Clock
	soft  time.Duration // by clock.Elapsed: no new step starts after this
	hard  time.Duration // by clock.Elapsed: every evaluation but a final attempt ends here
	whole time.Duration // from the start to hard
}

func newWatch(ctx context.Context, clock ports.Clock) watch {
	soft, hard := scanTime, firstTime
	if deadline, ok := ctx.Deadline(); ok {
		half := time.Until(deadline) / 2
		soft, hard = min(soft, half), min(hard, half)
	}
	start := clock.Elapsed()
	return watch{clock: clock, soft: start + soft, hard: start + hard, whole: hard}
}

// over reports whether the scan time is over.
func (w watch) over() bool { return w.clock.Elapsed() >= w.soft }

// renewal returns the context for a final attempt, after a first one that has used some time.
type renewal func(used time.Duration) context.Context

// share gives the next subscription its part of the time, so that none can use all of it. Of all
// subscriptions, waiting still need time. Renew is nil if none is left. The caller must call stop.
func (w watch) share(ctx context.Context, waiting, all int) (part context.Context, renew renewal, stop func()) {
	span := (w.hard - w.clock.Elapsed()) / time.Duration(waiting)
	part, cancel := context.WithTimeoutCause(ctx, span, errOutOfTime)
	if span <= 0 {
		return part, nil, cancel
	}
	owed := max(span, w.whole/time.Duration(all))
	return part, func(used time.Duration) (final context.Context) {
		cancel()
		final, cancel = context.WithTimeoutCause(ctx, max(owed-used, owed/8, finalTime), errOutOfTime)
		return final
	}, func() { cancel() }
}

// timed evaluates one item, and reports whether there was time. The first item must get a
// result, or no scan would pass a slow one. But a stall of the store or of this process may
// have used its time, so it fails only in a second, final attempt (PULL-15).
func (w *windowBuilder) timed(evaluate func(final bool) (ok bool)) bool {
	if w.scans++; w.scans > 1 || w.renew == nil {
		return evaluate(false)
	}
	begun := time.Now()
	if evaluate(false) {
		return true
	}
	w.ctx = w.renew(time.Since(begun))
	return evaluate(true)
}
