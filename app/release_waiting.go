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

// releaseThrough turns the due messages of a queue into items, up to the given place and perhaps beyond, in as many
// transactions as that takes. It returns [Inbox.firstDue]. After each transaction, it tells Enqueue how far the
// numbering lags (LIB-18.7).
func (in *Inbox) releaseThrough(ctx context.Context, queue string, through place) (next place, _ error) {
	for hasReleased := false; ; hasReleased = true {
		err := in.store.View(ctx, func(r txn.Reader) (err error) {
			next, err = in.firstDue(r, queue)
			return err
		})
		if err != nil {
			return place{}, err
		}
		if hasReleased {
			in.backPressure.setLag(queue, inbox.NumberingLag(next.at, in.now()))
		}
		if through.isBefore(next) {
			return next, nil
		}

		err = in.releaseBatch(ctx, queue, func(r txn.Reader) (isDone bool, _ error) { // by others, who had the lock first
			first, err := in.firstDue(r, queue)
			return through.isBefore(first), err
		})
		if err != nil {
			return place{}, err
		}
		in.notifier.announce(queue)
	}
}

// regularReleaseSeconds is how long releaseBatch does without optimistic publishes after a refusal.
const regularReleaseSeconds = 10

// releaseBatch is [Inbox.releaseQueue] for a caller that releases again and again. A server refuses only after it has
// done the work, and keeps refusing while a full queue drops items that a filter must judge. Each process would then
// repeat that work in vain.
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
	_, err = in.releaseThrough(ctx, queue, last)
	return err
}

// lastWaiting returns the place of a queue's last message that awaits only its id, or the zero place if there is none.
func lastWaiting(r txn.Reader, queue string, now int64) (last place, _ error) {
	query := storage.ScheduleQuery{Queue: queue, DueBy: new(inbox.DueAt(now)), HeadsOnly: true, LastLocklessSuffices: true}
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
