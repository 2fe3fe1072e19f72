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

// firstDue returns the place of a queue's first due message, or the highest place if there is none. It also counts the
// due messages, up to maxCount.
func (in *Inbox) firstDue(ctx context.Context, queue string, maxCount int) (first place, count int, _ error) {
	first = place{at: math.MaxInt64, number: math.MaxInt64}
	err := in.store.View(ctx, func(r txn.Reader) error {
		query := storage.ScheduleQuery{Queue: queue, DueBy: new(inbox.DueAt(in.now())), Limit: maxCount, HeadsOnly: true}
		return r.Scheduled(query, func(s inbox.Scheduled) (bool, error) {
			if count == 0 {
				first = placeOf(s)
			}
			count++
			return true, nil
		})
	})
	return first, count, err
}

// numberingChore returns the name under which a transaction numbers a queue's backlog: see [storage.WithChore].
func numberingChore(queue string) string { return "number " + queue }

// releaseThrough turns the due messages of a queue into items, up to the given place and perhaps beyond, in as many
// transactions as that takes. It returns the place of the first message that is left, as [Inbox.firstDue] does.
//
// A backlog is released in larger batches, because each transaction has to skip the rows that earlier ones have deleted,
// until the server vacuums them (LIB-18.7).
func (in *Inbox) releaseThrough(ctx context.Context, queue string, through place) (place, error) {
	for {
		first, count, err := in.firstDue(ctx, queue, inbox.MaxRelease+1)
		if err != nil || through.isBefore(first) {
			return first, err
		}

		if isBacklog := count > inbox.MaxRelease; isBacklog {
			err = in.releaseRegularly(storage.WithChore(ctx, numberingChore(queue)), queue, inbox.MaxBacklogRelease)
		} else {
			err = in.releaseQueue(ctx, queue)
		}
		if err != nil {
			return first, err
		}
		in.notifier.announce(queue)
	}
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
