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
	overdue  []enqueuedPrefix // those that should have had their ids at the latest checks, ending with the next check
	numbered int64            // the messages up to this count have become items

	first       place     // the queue's first due message when it was last read
	lag         int       // see [inbox.EnqueuePause]
	pausedUntil time.Time // Enqueue starts no commit before this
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

// awaitPause slows Enqueue down while the numbering of a queue is behind (LIB-18.8). It leaves most of the time until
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

// checkQueue numbers a queue's messages if any is overdue, and measures how far the numbering lags.
func (in *Inbox) checkQueue(ctx context.Context, queue string, q *enqueuedQueue) error {
	e := in.enqueued
	lag := 0
	defer func() { e.setLag(q, lag) }()

	before := e.copyOf(q)
	if before.missedChecks() == 0 {
		return nil
	}
	first, _, err := in.readFirstDue(ctx, queue, 1)
	if err != nil {
		return err
	}
	e.noteNumbered(queue, q, first, append(slices.Clip(before.overdue), before.all)...)
	if e.copyOf(q).missedChecks() == 0 {
		return nil
	}

	begun := time.Now()
	if err := in.numberEnqueuedBy(ctx, queue, in.releaseOrLeave); err != nil {
		return err
	}
	after := e.copyOf(q)
	switch isLeftToOthers := after.missedChecks() > 0; {
	case isLeftToOthers && first == before.first: // a pause helps if their batch is slow, but not if the lock is stuck
		lag = min(after.missedChecks()-1, 1)
	case isLeftToOthers:
		lag = after.missedChecks() - 1
	case before.all.count-before.numbered > inbox.MaxBacklogRelease: // this Inbox has a backlog of its own
		lag = int(time.Since(begun) / numberingPause)
	}
	return nil
}

// missedChecks counts the latest checks whose overdue messages are not known to have their ids.
func (q enqueuedQueue) missedChecks() (count int) {
	for _, prefix := range q.overdue {
		if prefix.count > q.numbered {
			count++
		}
	}
	return count
}

func (e *enqueuedQueues) copyOf(q *enqueuedQueue) enqueuedQueue {
	e.mu.Lock()
	defer e.mu.Unlock()
	return *q
}

func (e *enqueuedQueues) setLag(q *enqueuedQueue, lag int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	q.lag = lag
}

// numberEnqueued turns all messages that this Inbox has enqueued to a queue into items, so that the caller's next
// message follows them (LIB-18.3). It does not use the store if there are none.
func (in *Inbox) numberEnqueued(ctx context.Context, queue string) error {
	return in.numberEnqueuedBy(ctx, queue, in.releaseThrough)
}

// numberEnqueuedBy is numberEnqueued with a choice of [Inbox.releaseThrough] or [Inbox.releaseOrLeave].
func (in *Inbox) numberEnqueuedBy(ctx context.Context, queue string, release func(context.Context, string, place) (place, error)) error {
	e := in.enqueued
	e.mu.Lock()
	q, through := e.byName[queue], enqueuedPrefix{}
	if q != nil {
		through = q.all
	}
	e.mu.Unlock()
	if q == nil {
		return nil
	}

	select {
	case q.slot <- struct{}{}:
		defer func() { <-q.slot }()
	case <-ctx.Done(): // the store returns its error for that
	}
	e.mu.Lock()
	isDone, all := q.numbered >= through.count, q.all
	e.mu.Unlock()
	if isDone { // by the goroutine that had the slot
		return nil
	}

	first, err := release(ctx, queue, through.end)
	if err == nil && first != (place{}) {
		e.noteNumbered(queue, q, first, through, all)
	}
	return err
}

// noteNumbered records which of the prefixes have become items, given the queue's first due message. That must have been
// read after the prefixes were enqueued. It forgets the queue if no message is left.
func (e *enqueuedQueues) noteNumbered(queue string, q *enqueuedQueue, first place, prefixes ...enqueuedPrefix) {
	e.mu.Lock()
	defer e.mu.Unlock()
	q.first = first
	for _, prefix := range prefixes {
		if prefix.end.isBefore(first) {
			q.numbered = max(q.numbered, prefix.count)
		}
	}
	if q.numbered == q.all.count && e.byName[queue] == q {
		delete(e.byName, queue)
	}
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
