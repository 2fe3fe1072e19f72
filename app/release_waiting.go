package app

import (
	"context"
	"math"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// place is the place of a scheduled message in the order in which those of its queue become items (TIME-4.1).
type place struct{ at, number int64 }

func placeOf(s inbox.Scheduled) place { return place{at: s.At, number: s.Number} }

func (p place) isBefore(other place) bool {
	return p.at < other.at || p.at == other.at && p.number < other.number
}

// firstDue returns the place of a queue's first due message, or the highest place if there is none.
func (in *Inbox) firstDue(r txn.Reader, queue string) (first place, _ error) {
	first = place{at: math.MaxInt64, number: math.MaxInt64}
	query := storage.ScheduleQuery{Queue: queue, DueBy: new(inbox.DueAt(in.now())), Limit: 1, HeadsOnly: true}
	err := r.Scheduled(query, func(s inbox.Scheduled) (bool, error) {
		first = placeOf(s)
		return false, nil
	})
	return first, err
}

// backlogWatch lets a process see that another is releasing a queue's messages, and leave them to it. Waiting for the
// lock would not help, and would slow the other down, because a server keeps deleted rows for each waiting transaction.
type backlogWatch struct {
	first place // the first due message at the previous look; zero if there was none, or this process has released it
}

// seesOthers records the first due message, and reports whether others have released any since the previous look.
func (w *backlogWatch) seesOthers(first place) bool {
	hasAdvanced := w.first != (place{}) && w.first.isBefore(first)
	w.first = first
	return hasAdvanced
}

// releaseThrough turns the due messages of a queue into items, up to the given place and perhaps beyond, in as many
// transactions as that takes. With a watch, it stops as soon as others do that work. It returns [Inbox.firstDue].
func (in *Inbox) releaseThrough(ctx context.Context, queue string, through place, watch *backlogWatch) (next place, _ error) {
	for {
		err := in.store.View(ctx, func(r txn.Reader) (err error) {
			next, err = in.firstDue(r, queue)
			return err
		})
		if err != nil {
			return place{}, err
		}
		isLeftToOthers := watch != nil && watch.seesOthers(next)
		if isLeftToOthers || through.isBefore(next) {
			return next, nil
		}

		isSuperseded := false // while this process waited for the lock
		err = in.releaseBatch(ctx, queue, func(r txn.Reader) (bool, error) {
			if watch == nil {
				return false, nil
			}
			first, err := in.firstDue(r, queue)
			isSuperseded = next.isBefore(first)
			return isSuperseded, err
		})
		if err != nil {
			return place{}, err
		}
		if isSuperseded {
			continue
		}
		if watch != nil {
			*watch = backlogWatch{}
		}
		in.notifier.announce(queue)
	}
}

// regularReleaseSeconds is how long releaseBatch does without optimistic publishes after a refusal.
const regularReleaseSeconds = 10

// releaseBatch is [Inbox.releaseQueue] for a caller that releases again and again. A server refuses only after it has
// done the work, and keeps refusing while a full queue drops items. Each process would then repeat that work in vain.
// A regular transaction first calls skips, as in [insertion].
func (in *Inbox) releaseBatch(ctx context.Context, queue string, skips func(txn.Reader) (bool, error)) error {
	sinceRefusal := in.now() - in.releaseRefusedAt.Load()
	if sinceRefusal < 0 || sinceRefusal > regularReleaseSeconds {
		stored, err := in.insertOptimistically(ctx, optimisticInsertion{queues: []queueCalls{{queue: queue}}})
		if stored || err != nil {
			return err
		}
		in.releaseRefusedAt.Store(in.now())
	}
	return in.releaseRegularly(ctx, queue, skips)
}

// awaitsOnlyItsID reports whether a message is due, and was enqueued or published in a caller's transaction. To its
// publisher, such a message is in the queue already.
func awaitsOnlyItsID(s inbox.Scheduled, now int64) bool {
	return s.Number >= storage.FirstLocklessNumber && inbox.DueAt(now).Has(s)
}

// numberWaiting turns the messages of a queue that await only their ids into items, from any process. An
// operation that draws a line after the newest item calls it first (LIB-18.5).
func (in *Inbox) numberWaiting(ctx context.Context, queue string) error {
	if in.store.Server == nil {
		return nil
	}

	var last place
	err := in.store.View(ctx, func(r txn.Reader) (err error) {
		last, err = lastWaiting(r, queue, in.now())
		return err
	})
	if err != nil || last == (place{}) {
		return err
	}
	_, err = in.releaseThrough(ctx, queue, last, nil)
	return err
}

// lastWaiting returns the place of a queue's last message that awaits only its id, or the zero place if there is none.
func lastWaiting(r txn.Reader, queue string, now int64) (last place, _ error) {
	query := storage.ScheduleQuery{Queue: queue, DueBy: new(inbox.DueAt(now)), HeadsOnly: true}
	err := r.Scheduled(query, func(s inbox.Scheduled) (bool, error) {
		if awaitsOnlyItsID(s, now) {
			last = placeOf(s)
		}
		return true, nil
	})
	return last, err
}

// numberWaitingFor is numberWaiting for the queue of a subscriber's subscription.
func (in *Inbox) numberWaitingFor(ctx context.Context, subscription, subscriber string) error {
	if in.store.Server == nil {
		return nil
	}

	var bound inbox.BoundSubscription
	err := in.store.View(ctx, func(r txn.Reader) (err error) {
		bound, err = requireBound(r, subscription, subscriber)
		return err
	})
	if err != nil {
		return err
	}
	if err := checkUsable(bound.Subscription); err != nil {
		return err
	}
	return in.numberWaiting(ctx, bound.Subscription.Rules.Queue)
}
