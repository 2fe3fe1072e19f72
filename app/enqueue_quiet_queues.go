package app

import (
	"context"
	"math"
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxSurveyedMessages limits how many scheduled messages [Inbox.withoutReached] reads.
const maxSurveyedMessages = 1000

// numberQuietQueues reaches the goals of many queues with a few messages each, in much fewer round trips and commits
// than [Inbox.reachGoal] would (LIB-18.4). It releases only one batch of each queue, and ignores errors. The caller must
// still reach the other goals one by one, so that a queue's backlog or failure holds up no other.
func (in *Inbox) numberQuietQueues(ctx context.Context, goals []numberingGoal) {
	if len(goals) < 2 {
		return
	}
	goals, err := in.withoutReached(ctx, goals)
	if err != nil {
		return
	}

	in.enqueued.mu.Lock()
	groups := inbox.GroupForNumbering(goals, numberingGoal.remaining)
	in.enqueued.mu.Unlock()

	var released []numberingGoal
	for _, group := range slices.DeleteFunc(groups, func(group []numberingGoal) bool { return len(group) == 1 }) {
		stored, err := in.releaseTogether(ctx, group)
		if err != nil {
			break
		}
		if stored {
			released = append(released, group...)
		}
	}
	if len(released) > 0 {
		_, _ = in.withoutReached(ctx, released)
	}
}

// releaseTogether releases one batch of each goal's queue in one optimistic publish.
func (in *Inbox) releaseTogether(ctx context.Context, goals []numberingGoal) (stored bool, err error) {
	var insertion optimisticInsertion
	for _, goal := range goals {
		insertion.queues = append(insertion.queues, queueCalls{queue: goal.queue.name})
	}
	if stored, err = in.insertOptimistically(ctx, insertion); stored {
		for _, goal := range goals {
			in.notifier.announce(goal.queue.name)
		}
	}
	return stored, err
}

// withoutReached reads the first scheduled messages of all queues, and marks the goals that are surely reached. It
// returns the others.
func (in *Inbox) withoutReached(ctx context.Context, goals []numberingGoal) (open []numberingGoal, _ error) {
	var heads []inbox.Scheduled
	err := in.store.View(ctx, func(r txn.Reader) error {
		heads = nil
		return r.Scheduled(storage.ScheduleQuery{Limit: maxSurveyedMessages, HeadsOnly: true}, func(s inbox.Scheduled) (bool, error) {
			heads = append(heads, s)
			return true, nil
		})
	})
	if err != nil {
		return nil, err
	}

	firstUnread := place{at: math.MaxInt64, number: math.MaxInt64} // at the earliest
	if len(heads) == maxSurveyedMessages {
		firstUnread = placeOf(heads[len(heads)-1])
	}
	firstOfQueue := map[string]place{}
	for _, s := range slices.Backward(heads) {
		firstOfQueue[s.Queue] = placeOf(s)
	}

	for _, goal := range goals {
		first, wasRead := firstOfQueue[goal.queue.name]
		if !wasRead {
			first = firstUnread
		}
		if goal.through.end.isBefore(first) {
			in.enqueued.markReached(goal)
		} else {
			open = append(open, goal)
		}
	}
	return open, nil
}
