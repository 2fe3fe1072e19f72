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
	softScanTime = 100 * time.Millisecond // of a whole pull, after the first step
	hardScanTime = 2 * time.Second        // of a first step
	minFinalTime = 10 * time.Millisecond  // the least that a final attempt gets
)

// scanTimer measures the time that a pull spends on expressions.
type scanTimer struct {
	clock ports.Clock
	soft  time.Duration // by clock.Elapsed: no new step starts after this
	hard  time.Duration // by clock.Elapsed: every evaluation but a final attempt ends here
	total time.Duration // from the start to hard
}

func newScanTimer(ctx context.Context, clock ports.Clock) scanTimer {
	soft, hard := softScanTime, hardScanTime
	if deadline, ok := ctx.Deadline(); ok {
		half := time.Until(deadline) / 2
		soft, hard = min(soft, half), min(hard, half)
	}
	start := clock.Elapsed()
	return scanTimer{clock: clock, soft: start + soft, hard: start + hard, total: hard}
}

// isOver reports whether the scan time is over.
func (t scanTimer) isOver() bool { return t.clock.Elapsed() >= t.soft }

// finalAttempt returns the context for a final attempt, after a first one that has used some time.
type finalAttempt func(used time.Duration) context.Context

// share gives the next subscription its part of the time, so that none can use all of it. Of all
// subscriptions, waiting still need time. Renew is nil if none is left. The caller must call stop.
func (t scanTimer) share(ctx context.Context, waiting, all int) (part context.Context, renew finalAttempt, stop func()) {
	span := (t.hard - t.clock.Elapsed()) / time.Duration(waiting)
	part, cancel := context.WithTimeoutCause(ctx, span, errOutOfTime)
	if span <= 0 {
		return part, nil, cancel
	}
	owed := max(span, t.total/time.Duration(all))
	return part, func(used time.Duration) (final context.Context) {
		cancel()
		final, cancel = context.WithTimeoutCause(ctx, max(owed-used, owed/8, minFinalTime), errOutOfTime)
		return final
	}, func() { cancel() }
}

// evaluateInTime evaluates one item, and reports whether there was time. The first item must get a
// result, or no scan would pass a slow one. But a stall of the store or of this process may
// have used its time, so it fails only in a second, final attempt (PULL-15).
func (w *windowBuilder) evaluateInTime(evaluate func(final bool) (ok bool)) bool {
	if w.evaluatedCount++; w.evaluatedCount > 1 || w.finalAttempt == nil {
		return evaluate(false)
	}
	begun := time.Now()
	if evaluate(false) {
		return true
	}
	w.ctx = w.finalAttempt(time.Since(begun))
	return evaluate(true)
}
