package group

import (
	"context"
	"time"
)

const (
	// maxSkips is the most shared transactions that do without Shortcut after it has failed. Their number
	// doubles with each failure in a row.
	maxSkips = 64
	// shortcutGrace is how long Shortcut runs before a call that was cancelled interrupts it. That costs a
	// connection, and the other calls lose their place in the queue for the lock.
	shortcutGrace = time.Second
	// answerGrace is how long an interruption waits. At a deadline, Shortcut returns by itself unless the server is silent.
	answerGrace = 100 * time.Millisecond
	// deadlineMargin is how long Shortcut waits beyond a deadline, so that the call has given up by then.
	deadlineMargin = 10 * time.Millisecond
)

func (g *Group[T]) hasShortcut() bool { return g.Shortcut != nil && g.ShortcutIsOpen() }

// commitOrShortcut is Commit for the leader of a shared transaction. It returns errQueueAgain if it has
// tried Shortcut in vain.
//
// A long wait for the lock is no reason to do without Shortcut. Commit holds the lock for longer, so processes
// that turned to it would keep each other waiting for good. Only if impatient calls interrupt Shortcut again
// and again does Commit take over once, because it keeps its place in the queue for the lock.
func (g *Group[T]) commitOrShortcut(ctx context.Context, take func() []*groupCall[T]) (rolledBack bool, err error) {
	if g.skips > 0 || !g.hasShortcut() {
		g.skips = max(0, g.skips-1)
		return g.Commit(ctx, func() []T { return requestsOf(take()) })
	}
	calls := take()
	if len(calls) == 0 {
		return false, nil
	}

	ctx, interrupt := withLastDeadline(ctx, calls)
	defer interrupt()
	defer time.AfterFunc(shortcutGrace, func() { interruptForAny(ctx, calls, interrupt) }).Stop()
	began, patience := time.Now(), patienceOf(calls)
	if stored, err := g.Shortcut(ctx, requestsOf(calls), patience); stored || err != nil {
		g.penalty, g.waited = 0, 0
		return false, err
	}
	took := time.Since(began)
	wasInterrupted := ctx.Err() != nil || patience > 0 && took >= patience-deadlineMargin
	if g.waited += took; !wasInterrupted {
		g.skips, g.penalty, g.waited = 1+g.penalty, min(2*g.penalty+1, maxSkips), 0
	} else if g.waited >= groupWait/2 {
		g.skips, g.waited = 1, 0
	}
	return false, errQueueAgain
}

// withLastDeadline returns a context that ends just after the last deadline of the calls, if each has one. That
// tells the store how long it may take to find out what has become of an interrupted commit.
func withLastDeadline[T any](ctx context.Context, calls []*groupCall[T]) (context.Context, context.CancelFunc) {
	var last time.Time
	for _, c := range calls {
		deadline, hasDeadline := c.ctxDeadline()
		if !hasDeadline {
			return context.WithCancel(ctx)
		}
		if deadline.After(last) {
			last = deadline
		}
	}
	return context.WithDeadline(ctx, last.Add(answerGrace))
}

// patienceOf returns the time until just after the first deadline of the calls, or 0 if none has one.
func patienceOf[T any](calls []*groupCall[T]) (patience time.Duration) {
	for _, c := range calls {
		deadline, hasDeadline := c.ctxDeadline()
		if left := min(max(0, time.Until(deadline)), time.Hour) + deadlineMargin; hasDeadline && (patience == 0 || left < patience) {
			patience = left
		}
	}
	return patience
}

func requestsOf[T any](calls []*groupCall[T]) (requests []T) {
	for _, c := range calls {
		requests = append(requests, c.request)
	}
	return requests
}

// interruptForAny arranges a call of interrupt soon after one of the calls has given up, until ctx ends.
func interruptForAny[T any](ctx context.Context, calls []*groupCall[T], interrupt func()) {
	for _, c := range calls {
		go func() {
			select {
			case <-c.ctxDone:
			case <-ctx.Done():
			}
			select {
			case <-time.After(answerGrace):
				interrupt()
			case <-ctx.Done():
			}
		}()
	}
}
