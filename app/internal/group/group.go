// Package group implements group commit: concurrent calls share one transaction, and so one write
// to disk. [Group.Do] is the entry point, and decision 34 gives the reasons.
package group

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// Limits of a shared transaction. A call that reaches either size limit by itself gets a
// transaction of its own.
const (
	groupItems = 256
	groupBytes = 1 << 20
	groupWait  = 5 * time.Second // the longest wait to join a transaction, as for the write lock (STO-1)
)

var (
	errGroupBusy error = &domain.Error{Code: domain.Busy, Text: "the database was locked or did not answer for 5 s, and nothing was stored", Remedy: "try again"}
	errPanicked  error = &domain.Error{Text: "another call in the same transaction has panicked", Err: storage.ErrUnknown}
	// errRetryAlone makes Do repeat a call in a transaction of its own. Callers never see it.
	errRetryAlone = errors.New("app: the call must be repeated by itself")
	// errQueueAgain makes Do queue a call again, after Shortcut has stored nothing.
	errQueueAgain = errors.New("app: the call must queue again")
)

// Committer is the type for a field that holds a [Group]. With a field of type *Group, Go would
// compile all methods of Group again in every package that uses the field's struct.
type Committer[T any] interface {
	Do(ctx context.Context, request T, items, bytes int) error
}

// Group lets concurrent calls share a commit (LIB-1). It starts no goroutine, and never waits for
// more calls. Calls wait in a queue, and the first one is the leader. The leader opens a
// transaction, and once it has the write lock it adds the calls that are waiting.
type Group[T any] struct {
	// Commit opens a transaction, calls take under the write lock, and stores the requests that
	// take returns. rolledBack reports that it failed before the commit, possibly because of a
	// single request. Each request is then repeated alone.
	Commit func(ctx context.Context, take func() []T) (rolledBack bool, err error)
	// Shortcut is optional. It is tried before Commit whenever ShortcutIsOpen returns true. It gets its
	// requests before any lock is taken, so it must stop waiting when one of their calls gives up. patience is
	// the time until their first deadline, or 0 if there is none, and ctx ends if one is cancelled. If it
	// returns false and no error, the calls queue again.
	Shortcut       func(ctx context.Context, requests []T, patience time.Duration) (stored bool, err error)
	ShortcutIsOpen func() bool
	// Yield makes the leader of a shared transaction yield the processor before it takes the queued
	// calls. That gives the callers of the previous commit time to join with their next calls.
	// Otherwise the callers would split into two groups that commit alternately. A call without
	// concurrent calls does not yield, because yielding is slow in a busy process.
	Yield bool

	// Only the leader uses these fields.
	yielder yielder
	skips   int           // this many shared transactions do without Shortcut
	penalty int           // added to skips after its next failure
	waited  time.Duration // by the last calls of Shortcut, all of which were interrupted

	mu            sync.Mutex      // guards the following fields
	queue         []*groupCall[T] // the calls that are not yet in a transaction
	leader        *groupCall[T]
	lastWasShared bool  // the last transaction had several calls
	lastBusyError error // the store's last Busy error; nil after a commit
}

// groupCall is one call of Do.
type groupCall[T any] struct {
	request      T
	items, bytes int
	ctxDone      <-chan struct{}          // the Done channel of the caller's context
	ctxDeadline  func() (time.Time, bool) // and its Deadline method
	elected      chan struct{}            // closed when the call becomes the leader
	result       chan error               // receives the outcome once the call was taken from the queue
}

// gaveUp reports whether the caller's context has ended.
func (c *groupCall[T]) gaveUp() bool {
	select {
	case <-c.ctxDone:
		return true
	default:
		return false
	}
}

// Do stores request, and returns after the commit. items and bytes give the request's size. If ctx
// ends while the call is queued, the request is withdrawn. Once it is in a transaction, Do waits
// for the outcome, and the transaction is cancelled only when all of its calls have given up.
func (g *Group[T]) Do(ctx context.Context, request T, items, bytes int) error {
	err := errRetryAlone
	for joins := items < groupItems && bytes < groupBytes; joins; joins = errors.Is(err, errQueueAgain) {
		c := &groupCall[T]{request, items, bytes, ctx.Done(), ctx.Deadline, make(chan struct{}), make(chan error, 1)}
		err = g.commitShared(ctx, c)
	}
	if errors.Is(err, errRetryAlone) { // if ctx has ended, the store returns the error for that
		_, err = g.Commit(ctx, func() []T { return []T{request} })
	}
	return err
}

// commitShared queues a call, and waits until it has led a transaction or been part of one.
func (g *Group[T]) commitShared(ctx context.Context, c *groupCall[T]) error {
	first, lastWasShared := g.join(c)
	defer func() { _, _ = g.leave(c) }()
	if first && !lastWasShared { // no other call joins, so the store can use this call's deadline
		err := g.commitAlone(ctx, c.request)
		g.recordBusyError(ctx, err)
		return err
	}

	waitCtx, cancel := context.WithTimeout(ctx, groupWait)
	defer cancel()
	select {
	case err := <-c.result:
		return err
	case <-c.elected:
		// If the transaction could not even begin, only the leader gets that error. In all other
		// cases, the outcome or the timeout is handled below.
		if taken, err := g.lead(ctx, waitCtx); !taken && waitCtx.Err() == nil {
			return err
		}
	case <-waitCtx.Done():
	}

	waiting, failure := g.leave(c)
	switch {
	case !waiting:
		return <-c.result
	case ctx.Err() != nil:
		return errRetryAlone
	case failure != nil:
		return failure
	}
	return errGroupBusy
}

// commitAlone stores one request, through Shortcut if possible.
func (g *Group[T]) commitAlone(ctx context.Context, request T) error {
	if g.hasShortcut() {
		if stored, err := g.Shortcut(ctx, []T{request}, 0); stored || err != nil {
			return err
		}
	}
	_, err := g.Commit(ctx, func() []T { return []T{request} })
	return err
}

// lead runs a transaction for the queued calls, and sends each of them the outcome. taken reports
// whether it got as far as taking calls from the queue.
//
// waitCtx limits only the wait for the write lock. After that, the transaction is cancelled when
// leaderCtx and the contexts of all other calls have ended.
func (g *Group[T]) lead(leaderCtx, waitCtx context.Context) (taken bool, err error) {
	txCtx, cancel := context.WithCancelCause(context.WithoutCancel(waitCtx))
	defer cancel(nil)
	detach := context.AfterFunc(waitCtx, func() { cancel(nil) })
	defer func() { detach() }()

	var calls []*groupCall[T]
	outcome := errPanicked // stays if Commit panics
	defer func() {
		for _, c := range calls {
			c.result <- outcome
		}
	}()
	rolledBack, err := g.commitOrShortcut(txCtx, sync.OnceValue(func() []*groupCall[T] {
		if g.Yield {
			g.yielder.yield()
		}
		if detach() { // false if waitCtx has already ended
			calls = g.take()
			detach = context.AfterFunc(leaderCtx, func() {
				awaitAllCancelled(txCtx, calls)
				cancel(context.Cause(leaderCtx))
			})
		}
		return calls
	}))
	outcome = err
	if rolledBack && len(calls) > 1 {
		outcome = errRetryAlone
	}
	g.recordBusyError(waitCtx, err)
	return len(calls) > 0, err
}

// awaitAllCancelled returns when all calls have given up, or ctx has ended.
func awaitAllCancelled[T any](ctx context.Context, calls []*groupCall[T]) {
	for _, c := range calls {
		select {
		case <-c.ctxDone:
		case <-ctx.Done():
		}
	}
}

// join adds c to the queue. first reports whether c has become the leader.
func (g *Group[T]) join(c *groupCall[T]) (first, lastWasShared bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.queue = append(g.queue, c)
	g.elect()
	return g.leader == c, g.lastWasShared
}

// leave removes c from the queue, and passes on the leadership if c had it. waiting reports whether
// c was still queued. failure is the store's last Busy error, or nil.
func (g *Group[T]) leave(c *groupCall[T]) (waiting bool, failure error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	i := slices.Index(g.queue, c)
	if i >= 0 {
		g.queue = slices.Delete(g.queue, i, i+1)
	}
	if g.leader == c {
		g.leader = nil
		g.elect()
	}
	return i >= 0, g.lastBusyError
}

// elect makes the first queued call the leader if there is none. The caller must hold g.mu.
func (g *Group[T]) elect() {
	if g.leader == nil && len(g.queue) > 0 {
		g.leader = g.queue[0]
		close(g.leader.elected)
	}
}

// take removes as many calls from the head of the queue as fit into a transaction, and returns
// those that have not given up.
func (g *Group[T]) take() (calls []*groupCall[T]) {
	g.mu.Lock()
	defer g.mu.Unlock()

	var n, items, bytes int
	for _, c := range g.queue {
		items += c.items
		bytes += c.bytes
		if items > groupItems || bytes > groupBytes {
			break
		}
		n++
		if c != g.leader && c.gaveUp() {
			c.result <- errRetryAlone
		} else {
			calls = append(calls, c)
		}
	}

	g.queue = slices.Delete(g.queue, 0, n)
	g.lastWasShared = n > 1
	return calls
}

// recordBusyError remembers the store's error for a locked database, so that calls that time out in
// the queue can return it. A successful commit clears it.
func (g *Group[T]) recordBusyError(ctx context.Context, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case err == nil:
		g.lastBusyError = nil
	case ctx.Err() == nil && domain.CodeOf(err) == domain.Busy:
		g.lastBusyError = err
	}
}
