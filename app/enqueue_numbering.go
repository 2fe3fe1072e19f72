package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

const (
	// overdueTime is how long workers have to number a message before this Inbox may. So it takes no lock while they
	// keep up.
	overdueTime = 250 * time.Millisecond
	// numberingPause and overdueTime together are the longest time between two checks of the enqueued messages. A
	// message that is not yet overdue at one check is numbered at the next, and so within a second (LIB-18.4).
	numberingPause = 400 * time.Millisecond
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
	name string

	all      enqueuedPrefix // all messages so far
	overdue  enqueuedPrefix // those that the next check numbers
	numbered int64          // the messages up to this count have become items
}

// enqueuedPrefix stands for the first messages that an Inbox has enqueued to a queue.
type enqueuedPrefix struct {
	count int64
	end   place // none of them comes after this
}

// numberingGoal asks for the ids of the first messages of a queue.
type numberingGoal struct {
	queue   *enqueuedQueue
	through enqueuedPrefix
}

// remaining returns how many of the goal's messages may still lack their ids. The caller holds enqueuedQueues.mu.
func (g numberingGoal) remaining() int64 { return g.through.count - g.queue.numbered }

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
		q = &enqueuedQueue{name: queue}
		e.byName[queue] = q
	}
	q.all.count++
	if q.all.end.isBefore(end) {
		q.all.end = end
	}

	if e.running == nil {
		in.backPressure.forgetLags() // they may be hours old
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
		q.overdue = q.all
	}
}

// overdueGoals returns the goals of a check. With all, they include the messages that are not overdue yet.
func (e *enqueuedQueues) overdueGoals(all bool) (goals []numberingGoal) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, q := range e.byName {
		goal := numberingGoal{queue: q, through: q.overdue}
		if all {
			goal.through = q.all
		}
		if goal.remaining() > 0 {
			goals = append(goals, goal)
		}
	}
	return goals
}

// markReached notes that a goal's messages have become items. It forgets the queue if no message is left.
func (e *enqueuedQueues) markReached(goal numberingGoal) {
	e.mu.Lock()
	defer e.mu.Unlock()
	q := goal.queue
	q.numbered = max(q.numbered, goal.through.count)
	if q.numbered == q.all.count && e.byName[q.name] == q {
		delete(e.byName, q.name)
	}
}

// numberOverdue is one check. With all, it also numbers the messages that are not overdue yet.
func (in *Inbox) numberOverdue(ctx context.Context, all bool) (firstFailure error) {
	in.backPressure.forgetLags() // until a batch shows otherwise, because a pause would not help while the lock is stuck
	goals := in.enqueued.overdueGoals(all)
	in.numberQuietQueues(ctx, goals)
	for _, goal := range goals {
		firstFailure = cmp.Or(firstFailure, in.reachGoal(ctx, goal))
	}
	if firstFailure != nil {
		in.backPressure.forgetLags()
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
	return in.reachGoal(ctx, numberingGoal{queue: q, through: all})
}

// reachGoal is [Inbox.releaseThrough], unless the goal has been reached meanwhile.
func (in *Inbox) reachGoal(ctx context.Context, goal numberingGoal) error {
	q := goal.queue
	defer in.numbering.enter(ctx, q.name)()

	in.enqueued.mu.Lock()
	isReached, all := goal.remaining() <= 0, q.all
	in.enqueued.mu.Unlock()
	if isReached {
		return nil
	}

	next, err := in.releaseThrough(ctx, q.name, goal.through.end)
	if err != nil {
		return err
	}
	if all.end.isBefore(next) {
		goal.through = all
	}
	in.enqueued.markReached(goal)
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
