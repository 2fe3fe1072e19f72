package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

const (
	// numberingPause is the longest time between two checks of the enqueued messages. A check numbers those that were
	// already waiting at the previous one. So it takes no lock while workers keep up, and no message waits for much
	// longer than two pauses (LIB-18.4).
	numberingPause = 400 * time.Millisecond
	// checksLeftToOthers is how many checks a process skips after it has seen another one number a backlog. On a busy
	// server, a batch can take longer than a pause, and the other would seem to have stopped.
	checksLeftToOthers = 3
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

	all      enqueuedPrefix // all messages so far
	overdue  enqueuedPrefix // those that the next check numbers
	numbered int64          // the messages up to this count have become items

	// Only the checks use these, so they need no lock.
	watch        backlogWatch
	checksToSkip int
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
// place end, or an earlier one.
func (in *Inbox) awaitID(queue string, end place) {
	e := in.enqueued
	e.mu.Lock()
	defer e.mu.Unlock()
	q := e.byName[queue]
	if q == nil {
		q = &enqueuedQueue{slot: make(chan struct{}, 1), overdue: enqueuedPrefix{count: 1, end: end}}
		e.byName[queue] = q
	}
	q.all.count++
	if q.all.end.isBefore(end) {
		q.all.end = end
	}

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

// keepNumbering checks the queues until no message waits. When pauses ends, it makes one last check of all messages.
func (in *Inbox) keepNumbering(ctx, pauses context.Context) {
	for pause := numberingPause; ; {
		sleep(pauses, pause-rand.N(pause/2)) // one process numbers the messages of all, so they should not check together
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

// numberOverdue is one check. With all, it also numbers the messages that have been enqueued since the previous one.
// Otherwise it leaves a backlog to a process that is numbering it already.
func (in *Inbox) numberOverdue(ctx context.Context, all bool) error {
	e := in.enqueued
	e.mu.Lock()
	queues, overdue := maps.Clone(e.byName), map[string]enqueuedPrefix{}
	for name, q := range queues {
		overdue[name], q.overdue = q.overdue, q.all
		if all {
			overdue[name] = q.all
		}
	}
	e.mu.Unlock()

	var firstFailure error
	for name, q := range queues {
		watch := &q.watch
		if all {
			watch = nil
		} else if q.checksToSkip > 0 {
			q.checksToSkip--
			continue
		}
		firstFailure = cmp.Or(firstFailure, in.numberEnqueuedThrough(ctx, name, q, overdue[name], watch))
	}
	return firstFailure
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
	isDone, all := q.numbered >= through.count, q.all
	e.mu.Unlock()
	if isDone {
		if watch != nil { // what others release before the next check need not be a backlog
			*watch = backlogWatch{}
		}
		return nil
	}

	next, err := in.releaseThrough(ctx, queue, through.end, watch)
	if err != nil {
		return err
	}
	if isLeftToOthers := !through.end.isBefore(next); isLeftToOthers {
		q.checksToSkip = checksLeftToOthers
		return nil
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	if all.end.isBefore(next) {
		through = all
	}
	q.numbered = max(q.numbered, through.count)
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
