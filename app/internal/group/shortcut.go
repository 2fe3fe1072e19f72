package group

import (
	"context"
	"time"
)

const (
	// maxSkips is the most shared transactions that do without Shortcut after it has failed. Their number
	// doubles with each failure in a row.
	maxSkips = 64
	// shortcutGrace is how long Shortcut runs before a call that has given up interrupts it. That costs a
	// connection, and the other calls lose their place in the queue for the lock.
	shortcutGrace = time.Second
)

func (g *Group[T]) hasShortcut() bool { return g.Shortcut != nil && g.ShortcutIsOpen() }

// commitOrShortcut is Commit for the leader of a shared transaction. It returns errQueueAgain if it has
// tried Shortcut in vain.
//
// A long wait for the lock is no reason to do without Shortcut. Commit holds the lock for longer, so processes
// that turned to it would keep each other waiting for good.
func (g *Group[T]) commitOrShortcut(ctx context.Context, take func() []*groupCall[T]) (rolledBack bool, err error) {
	if g.skips > 0 || !g.hasShortcut() {
		g.skips = max(0, g.skips-1)
		return g.Commit(ctx, func() []T { return requestsOf(take()) })
	}
	calls := take()
	if len(calls) == 0 {
		return false, nil
	}

	ctx, interrupt := context.WithCancel(ctx)
	defer interrupt()
	defer time.AfterFunc(shortcutGrace, func() { interruptForAny(ctx, calls, interrupt) }).Stop()
	if stored, err := g.Shortcut(ctx, requestsOf(calls)); stored || err != nil {
		g.penalty = 0
		return false, err
	}
	if wasRefused := ctx.Err() == nil; wasRefused {
		g.skips, g.penalty = 1+g.penalty, min(2*g.penalty+1, maxSkips)
	}
	return false, errQueueAgain
}

func requestsOf[T any](calls []*groupCall[T]) (requests []T) {
	for _, c := range calls {
		requests = append(requests, c.request)
	}
	return requests
}

// interruptForAny arranges a call of interrupt as soon as one of the calls has given up, until ctx ends.
func interruptForAny[T any](ctx context.Context, calls []*groupCall[T], interrupt func()) {
	for _, c := range calls {
		go func() {
			select {
			case <-c.ctxDone:
				interrupt()
			case <-ctx.Done():
			}
		}()
	}
}
