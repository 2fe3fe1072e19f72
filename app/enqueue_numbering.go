package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	// overdueTime is how long workers have to number a message before this Inbox may. So it takes no lock while they
	// keep up.
	overdueTime = 250 * time.Millisecond
	// numberingPause and overdueTime together are the longest time between two checks of the enqueued messages. A
	// message that is not yet overdue at one check is numbered at the next, and so within a second (LIB-18.4).
	numberingPause = 450 * time.Millisecond
	// maxNumberingPause limits the pause, which doubles after each failure.
	maxNumberingPause = 8 * time.Second
	// lastNumberingTime limits how long FinishEnqueues waits for the store.
	lastNumberingTime = 5 * time.Second
)

// enqueuedQueues remembers the queues in which messages that an Inbox has enqueued may still lack their ids. A
// goroutine numbers those, and runs only while there are any.
type enqueuedQueues struct {
	mu      sync.Mutex // guards the fields below, and those of each queue
	byName  map[string]*enqueuedQueue
	running *numberingRun // nil unless the goroutine runs
}

// enqueuedQueue is one of those queues.
type enqueuedQueue struct {
	slot chan struct{} // a semaphore that admits one goroutine that numbers messages

	all      enqueuedPrefix   // all messages so far
	overdue  []enqueuedPrefix // those that were overdue at each of the latest checks, ending with the next one
	numbered int64            // the messages up to this count have become items

	lag         int       // see [inbox.EnqueuePause]
	pausedUntil time.Time // Enqueue starts no commit before this

	watch backlogWatch // only the checks use it, so it needs no lock
}

// enqueuedPrefix stands for the first messages that an Inbox has enqueued to a queue.
type enqueuedPrefix struct {
	count int64
	end   place // none of them comes after this
}

// numberingRun controls the goroutine.
type numberingRun struct {
	finish func()        // makes it number all messages at once, and then end
	cancel func()        // interrupts it
	ended  chan struct{} // closed when it has ended
}

// awaitID notes that this Inbox has enqueued a message, and makes sure that it gets its id soon. The message has the
// place end, or an earlier one. commitTime is how long it took to store it.
func (in *Inbox) awaitID(queue string, end place, commitTime time.Duration) {
	e := in.enqueued
	e.mu.Lock()
	defer e.mu.Unlock()
	q := e.byName[queue]
	if q == nil {
		q = &enqueuedQueue{slot: make(chan struct{}, 1)}
		e.byName[queue] = q
	}
	q.all.count++
	if q.all.end.isBefore(end) {
		q.all.end = end
	}
	q.pausedUntil = time.Now().Add(inbox.EnqueuePause(q.lag, commitTime))

	if e.running == nil {
		ctx, cancel := context.WithCancel(context.Background())
		pauses, finish := context.WithCancel(ctx)
		run := &numberingRun{finish: finish, cancel: cancel, ended: make(chan struct{})}
		e.running = run
		go func() {
			defer close(run.ended)
			defer cancel()
			in.keepNumbering(ctx, pauses)
		}()
	}
}

// awaitPause slows Enqueue down while the numbering of a queue is behind (LIB-18.7). It leaves most of the time until
// the deadline for storing the message.
func (e *enqueuedQueues) awaitPause(ctx context.Context, queue string) {
	var pause time.Duration
	e.mu.Lock()
	if q := e.byName[queue]; q != nil {
		pause = time.Until(q.pausedUntil)
	}
	e.mu.Unlock()

	if deadline, ok := ctx.Deadline(); ok {
		pause = min(pause, time.Until(deadline)/4)
	}
	if pause > 0 {
		sleep(ctx, pause)
	}
}

// keepNumbering checks the queues until no message waits. When pauses ends, it makes one last check of all messages.
func (in *Inbox) keepNumbering(ctx, pauses context.Context) {
	for pause := numberingPause; ; {
		sleep(pauses, pause-rand.N(pause/4)) // one process numbers the messages of all, so they should not check together
		in.enqueued.markOverdue()
		sleep(pauses, overdueTime)
		isLast := pauses.Err() != nil
		err := in.numberOverdue(ctx, isLast)
		isClosed := errors.Is(err, storage.ErrClosed)

		if isNewFailure := err != nil && (pause == numberingPause || isLast); isNewFailure && !isClosed {
			cmp.Or(in.log, slog.Default()).WarnContext(ctx,
				"tundish: enqueued messages are stored, but cannot get their ids now; the next worker, pull or publish delivers them", "error", err)
		}
		if in.enqueued.endRun(isLast || isClosed) {
			return
		}

		pause = min(2*pause, maxNumberingPause)
		if err == nil {
			pause = numberingPause
		}
	}
}

// endRun reports whether the goroutine must end, because no message waits or because it gives up.
func (e *enqueuedQueues) endRun(givesUp bool) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.byName) > 0 && !givesUp {
		return false
	}
	e.running = nil
	return true
}

// markOverdue chooses the messages that should have their ids at the next check.
func (e *enqueuedQueues) markOverdue() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, q := range e.byName {
		q.overdue = append(q.overdue[max(0, len(q.overdue)-inbox.MaxEnqueueLag):], q.all)
	}
}

// numberOverdue checks each queue once. With all, it also numbers the messages that are not overdue yet.
func (in *Inbox) numberOverdue(ctx context.Context, all bool) (firstFailure error) {
	e := in.enqueued
	e.mu.Lock()
	queues := maps.Clone(e.byName)
	e.mu.Unlock()

	for name, q := range queues {
		if all {
			firstFailure = cmp.Or(firstFailure, in.numberEnqueued(ctx, name))
		} else {
			firstFailure = cmp.Or(firstFailure, in.checkQueue(ctx, name, q))
		}
	}
	return firstFailure
}

// checkQueue numbers a queue's overdue messages, unless another process is numbering a backlog already. It also measures
// how far the numbering lags.
func (in *Inbox) checkQueue(ctx context.Context, queue string, q *enqueuedQueue) error {
	e, begun := in.enqueued, time.Now()
	e.mu.Lock()
	overdue, countAtStart := q.overdue, q.all.count
	e.mu.Unlock()
	if len(overdue) == 0 {
		return nil
	}
	err := in.numberEnqueuedThrough(ctx, queue, q, overdue[len(overdue)-1], &q.watch)

	e.mu.Lock()
	defer e.mu.Unlock()
	q.overdue = slices.DeleteFunc(q.overdue, func(p enqueuedPrefix) bool { return p.count <= q.numbered })
	isLeftToOthers := len(q.overdue) > 0
	if !isLeftToOthers { // what others release before the next check need not be a backlog
		q.watch = backlogWatch{}
	}

	switch {
	case err != nil: // enqueuing more slowly would not help
		q.lag = 0
	case isLeftToOthers:
		q.lag = len(q.overdue) - 1
	case q.numbered < countAtStart: // a slow check shows a backlog only if it has not numbered all that was there
		q.lag = int(time.Since(begun) / numberingPause)
	default:
		q.lag = 0
	}
	return err
}

// numberEnqueued turns all messages that this Inbox has enqueued to a queue into items, so that the caller's next
// message follows them (LIB-18.3). It does not use the store if there are none.
func (in *Inbox) numberEnqueued(ctx context.Context, queue string) error {
	e := in.enqueued
	e.mu.Lock()
	q, all := e.byName[queue], enqueuedPrefix{}
	if q != nil {
		all = q.all
	}
	e.mu.Unlock()

	if q == nil {
		return nil
	}
	return in.numberEnqueuedThrough(ctx, queue, q, all, nil)
}

// numberEnqueuedThrough is [Inbox.releaseThrough], unless another goroutine has done that meanwhile. It forgets the
// queue if no message is left.
func (in *Inbox) numberEnqueuedThrough(ctx context.Context, queue string, q *enqueuedQueue, through enqueuedPrefix, watch *backlogWatch) error {
	select {
	case q.slot <- struct{}{}:
		defer func() { <-q.slot }()
	case <-ctx.Done(): // the store returns its error for that
	}

	e := in.enqueued
	e.mu.Lock()
	isDone, known := q.numbered >= through.count, append(slices.Clone(q.overdue), through, q.all)
	e.mu.Unlock()
	if isDone {
		return nil
	}

	next, err := in.releaseThrough(ctx, queue, through.end, watch)
	if err != nil {
		return err
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	for _, prefix := range known {
		if prefix.end.isBefore(next) {
			q.numbered = max(q.numbered, prefix.count)
		}
	}
	if q.numbered == q.all.count && e.byName[queue] == q {
		delete(e.byName, queue)
	}
	return nil
}

// FinishEnqueues assigns ids to the enqueued messages that do not have one yet, and stops the goroutine that normally
// does so. It gives up after five seconds. A failure is only logged, because the messages are already stored. Call it
// after all calls to Enqueue have returned and before closing the store.
func (in *Internal) FinishEnqueues() {
	in.enqueued.mu.Lock()
	run := in.enqueued.running
	in.enqueued.mu.Unlock()
	if run == nil {
		return
	}

	run.finish()
	defer time.AfterFunc(lastNumberingTime, run.cancel).Stop()
	<-run.ended
}
