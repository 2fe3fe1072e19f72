// Package group lets concurrent calls share a commit (decision 34).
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

// Limits of a shared transaction. A call that is larger gets one of its own.
const (
	groupItems = 256
	groupBytes = 1 << 20
	groupWait  = 5 * time.Second // for a place in one, as for the write lock (STO-1)
)

var (
	errGroupBusy  error = &domain.Error{Code: domain.Busy, Text: "the database was locked or did not answer for 5 s, and nothing was stored", Remedy: "try again"}
	errPanicked   error = &domain.Error{Text: "another call in the same transaction has panicked", Err: storage.ErrUnknown}
	errRetryAlone       = errors.New("app: the call must be repeated by itself")
)

// Group lets concurrent calls share a commit (LIB-1). It has no goroutine and no delay: the first
// call in line leads. It opens a transaction, and takes the others along once it has the lock.
type Group[T any] struct {
	// Commit calls take under the write lock, and stores those requests in that transaction.
	// rolledBack says that it failed before the commit, maybe because of one request.
	Commit func(ctx context.Context, take func() []T) (rolledBack bool, err error)
	// Shortcut is tried first for a request that has no company. It is optional.
	Shortcut func(ctx context.Context, request T) (stored bool, err error)

	mu            sync.Mutex
	queue         []*groupCall[T] // not yet in a transaction
	leader        *groupCall[T]
	lastWasShared bool  // the last transaction was shared
	lastBusyError error // why the last leader could not begin
}

type groupCall[T any] struct {
	request      T
	items, bytes int
	ctxDone      <-chan struct{} // the Done of the caller's context
	elected      chan struct{}   // closed when the call becomes the leader
	result       chan error
}

func (c *groupCall[T]) gaveUp() bool {
	select {
	case <-c.ctxDone:
		return true
	default:
		return false
	}
}

// Do returns after the commit of request. The end of ctx withdraws the request, unless it is in a
// transaction for which another call still waits.
func (g *Group[T]) Do(ctx context.Context, request T, items, bytes int) error {
	err := errRetryAlone
	if items < groupItems && bytes < groupBytes {
		c := &groupCall[T]{request, items, bytes, ctx.Done(), make(chan struct{}), make(chan error, 1)}
		err = g.commitShared(ctx, c)
	}
	if errors.Is(err, errRetryAlone) { // if ctx has ended, the store says so
		_, err = g.Commit(ctx, func() []T { return []T{request} })
	}
	return err
}

func (g *Group[T]) commitShared(ctx context.Context, c *groupCall[T]) error {
	first, lastWasShared := g.join(c)
	defer func() { _, _ = g.leave(c) }()
	if first && !lastWasShared { // it takes nobody along, so the store can go by its deadline
		err := g.commitAlone(ctx, c.request)
		g.recordBusyError(ctx, err)
		return err
	}
	wait, cancel := context.WithTimeout(ctx, groupWait)
	defer cancel()
	select {
	case err := <-c.result:
		return err
	case <-c.elected:
		if taken, err := g.lead(ctx, wait); !taken && wait.Err() == nil {
			return err
		}
	case <-wait.Done():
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

func (g *Group[T]) commitAlone(ctx context.Context, request T) error {
	if g.Shortcut != nil {
		if stored, err := g.Shortcut(ctx, request); stored || err != nil {
			return err
		}
	}
	_, err := g.Commit(ctx, func() []T { return []T{request} })
	return err
}

// lead runs a transaction and answers its calls. wait only limits the wait for the lock. After
// that, the transaction is cancelled when the leader's own context and those of all others have ended.
func (g *Group[T]) lead(own, wait context.Context) (taken bool, err error) {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(wait))
	defer cancel(nil)
	detach := context.AfterFunc(wait, func() { cancel(nil) })
	defer func() { detach() }()

	var calls []*groupCall[T]
	outcome := errPanicked
	defer func() {
		for _, c := range calls {
			c.result <- outcome
		}
	}()
	rolledBack, err := g.Commit(ctx, sync.OnceValue(func() (requests []T) {
		if detach() {
			calls = g.take()
			detach = context.AfterFunc(own, func() {
				awaitAllCancelled(ctx, calls)
				cancel(context.Cause(own))
			})
		}
		for _, c := range calls {
			requests = append(requests, c.request)
		}
		return requests
	}))
	if outcome = err; rolledBack && len(calls) > 1 {
		outcome = errRetryAlone
	}
	g.recordBusyError(wait, err)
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

func (g *Group[T]) join(c *groupCall[T]) (first, lastWasShared bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.queue = append(g.queue, c)
	g.elect()
	return g.leader == c, g.lastWasShared
}

// leave takes c out of the line, and reports whether it was still there.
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

func (g *Group[T]) elect() {
	if g.leader == nil && len(g.queue) > 0 {
		g.leader = g.queue[0]
		close(g.leader.elected)
	}
}

// take removes as many calls from the head of the line as fit into a transaction.
func (g *Group[T]) take() (calls []*groupCall[T]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var n, items, bytes int
	for _, c := range g.queue {
		if items, bytes = items+c.items, bytes+c.bytes; items > groupItems || bytes > groupBytes {
			break
		}
		if n++; c != g.leader && c.gaveUp() {
			c.result <- errRetryAlone
		} else {
			calls = append(calls, c)
		}
	}
	g.queue, g.lastWasShared = slices.Delete(g.queue, 0, n), n > 1
	return calls
}

// recordBusyError keeps the store's words for a locked database, for calls that give up in line.
func (g *Group[T]) recordBusyError(ctx context.Context, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err == nil || ctx.Err() == nil && domain.CodeOf(err) == domain.Busy {
		g.lastBusyError = err
	}
}
