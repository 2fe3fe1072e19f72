package app

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// enqueueCall is one call of Enqueue in a group commit.
type enqueueCall struct {
	draft    Draft
	isStored bool // set by the goroutine that leads the commit
}

// Enqueue is like [Inbox.Publish], but does not return the item's id. The message is just as durable when the call
// returns, and errors have the same meaning. On PostgreSQL, the call does not wait for other writers, so it is much
// faster when many processes publish concurrently (LIB-18).
//
// The message is assigned an id when a worker takes it. If no worker does, this Inbox assigns one within a second,
// unless there is a backlog ahead of the message. Until it has an id, the message is listed as a scheduled message that
// is due. If messages are enqueued faster than they can be assigned ids, each call is delayed by up to 100 ms.
//
// Messages that one goroutine passes to Enqueue, Publish and PublishAll on this Inbox become items in call order. To
// preserve that order, a Publish that follows an Enqueue to the same queue takes a few extra round trips. Messages with
// a key also keep their order across processes: a later one never overtakes one whose call has returned (LIB-18.8).
//
// Enqueue falls back to an ordinary publish if the message has a dedupe id or a Release time, or is addressed to a
// mailbox. It also falls back if the store is not PostgreSQL or is wrapped, if you set your own [Options.Clock], or if
// the server rejects the faster method (LIB-18.6).
func (in *Inbox) Enqueue(ctx context.Context, m Message) error {
	draft, err := in.Prepare(ctx, m)
	if err != nil {
		return err
	}

	if draft.needsNoLock() && in.enqueuesWithoutLock() {
		in.retainer.TryLeaveLimits(ctx, draft.queue)
		in.backPressure.await(ctx)
		call := &enqueueCall{draft: draft}
		if err := in.enqueues.Do(ctx, call, 1, len(draft.payload)); err != nil {
			return err
		}
		if call.isStored {
			in.notifier.announce(draft.queue)
			return nil
		}
	}

	_, err = in.publish(ctx, &publishCall{drafts: []Draft{draft}, allowsSteps: true}, len(draft.payload))
	return err
}

// needsNoLock reports whether a draft can be stored without reading anything. A delayed message overtakes others with
// its key, and a message in a mailbox may replace a withheld answer.
func (d Draft) needsNoLock() bool {
	return d.dedupe == "" && d.release == (inbox.When{}) && inbox.MailboxOwner(d.queue) == ""
}

// enqueuesWithoutLock reports whether the store can do that, and has not kept refusing in this second.
func (in *Inbox) enqueuesWithoutLock() bool {
	return in.store.Enqueue != nil && in.enqueueMisses.at(in.now()) < maxOptimisticMisses
}

// enqueueWithoutLock is the Shortcut of the group of enqueues: see [group.Group].
func (in *Inbox) enqueueWithoutLock(ctx context.Context, calls []*enqueueCall, patience time.Duration) (stored bool, err error) {
	request, now := storage.EnqueueRequest{Patience: patience}, in.now()
	for _, call := range calls {
		request.Messages = append(request.Messages, call.draft.Scheduled(now))
	}

	begun := time.Now()
	// Even with an error, done says whether the request was tried, and the messages may have been stored.
	done, err := in.store.Enqueue(ctx, request)
	if !done.Stored && !errors.Is(err, storage.ErrUnknown) {
		if done.Tried && ctx.Err() == nil {
			in.enqueueMisses.add(in.now())
		}
		return false, err
	}

	last := place{at: done.At, number: done.LastNumber}
	if answerWasLost := last == (place{}); answerWasLost {
		last = place{at: in.now() + 1, number: math.MaxInt64}
	}
	for _, call := range calls {
		call.isStored = done.Stored
		in.awaitID(call.draft.queue, last) //nolint:contextcheck // the numbering must outlive this call
	}
	in.backPressure.pauseAfter(time.Since(begun))
	return done.Stored, err
}

// declineEnqueues is the Commit function of the group of enqueues. It stores nothing, so each of the calls publishes.
func declineEnqueues(_ context.Context, take func() []*enqueueCall) (rolledBack bool, _ error) {
	take()
	return false, nil
}
