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
func (in *Inbox) firstDue(r txn.Reader, queue string, maxCount int) (first place, count int, _ error) {
	first = place{at: math.MaxInt64, number: math.MaxInt64}
	query := storage.ScheduleQuery{Queue: queue, DueBy: new(inbox.DueAt(in.now())), Limit: maxCount, HeadsOnly: true}
	err := r.Scheduled(query, func(s inbox.Scheduled) (bool, error) {
		if count == 0 {
			first = placeOf(s)
		}
		count++
		return true, nil
	})
	return first, count, err
}

// readFirstDue is firstDue on a snapshot of its own.
func (in *Inbox) readFirstDue(ctx context.Context, queue string, maxCount int) (first place, count int, err error) {
	err = in.store.View(ctx, func(r txn.Reader) (err error) {
		first, count, err = in.firstDue(r, queue, maxCount)
		return err
	})
	return first, count, err
}

// numberingChore returns the name under which a transaction numbers a queue's messages: see [storage.WithChore].
func numberingChore(queue string) string { return "number " + queue }

// releaseThrough turns the due messages of a queue into items, up to the given place and perhaps beyond, in as many
// transactions as that takes. It returns the place of the first message that is left, as [Inbox.firstDue] does.
func (in *Inbox) releaseThrough(ctx context.Context, queue string, through place) (place, error) {
	for {
		first, count, err := in.readFirstDue(ctx, queue, inbox.MaxRelease+1)
		if err != nil || through.isBefore(first) {
			return first, err
		}
		if err := in.releaseBatch(ctx, queue, count, through); err != nil {
			return first, err
		}
	}
}

// releaseOrLeave is releaseThrough, but stops as soon as another process does that work. It then returns the zero place.
//
// Waiting for the lock behind that process would not help, and would slow it down, because a server keeps deleted rows
// for each waiting transaction. If several do wait, only the first releases a batch, so that other writers need not wait
// for a batch of each.
func (in *Inbox) releaseOrLeave(ctx context.Context, queue string, through place) (place, error) {
	for {
		if isTaken, err := in.store.IsChoreTaken(ctx, numberingChore(queue)); isTaken || err != nil {
			return place{}, err
		}
		first, count, err := in.readFirstDue(ctx, queue, inbox.MaxRelease+1)
		if err != nil || through.isBefore(first) {
			return first, err
		}
		if err := in.releaseBatch(ctx, queue, count, first); err != nil {
			return first, err
		}
	}
}

// releaseBatch turns a queue's first due messages into items, unless others have released those up to the place wanted
// by the time it has the lock. At least count messages were due.
//
// A backlog is released in larger batches, because each transaction has to skip the rows that earlier ones have deleted,
// until the server vacuums them (LIB-18.7).
func (in *Inbox) releaseBatch(ctx context.Context, queue string, count int, wanted place) error {
	batch := insertion{queue: queue, skips: func(r txn.Reader) (bool, error) {
		first, _, err := in.firstDue(r, queue, 1)
		return wanted.isBefore(first), err
	}}
	if isBacklog := count > inbox.MaxRelease; isBacklog {
		batch.maxRelease = inbox.MaxBacklogRelease
	}

	err := in.release(storage.WithChore(ctx, numberingChore(queue)), batch)
	if err == nil {
		in.notifier.announce(queue)
	}
	return err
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
