package service

import (
	"context"
	"fmt"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Acked is the result of Ack for one item.
type Acked struct {
	app.Acked
	Owner string // the subscriber, or the role of the caller under which the item was found
	Notes []string
}

// Ack acks items for a subscriber, or else for one of the caller's roles. Each result has a note for every fact that
// may surprise the subscriber. A request with Through can return results together with an error.
func Ack(ctx context.Context, in *app.Inbox, caller session.Caller, request app.AckMany) ([]Acked, error) {
	done, err := session.WithRoleFallback(caller, &request.Subscriber, func() ([]app.Acked, error) { return in.AckMany(ctx, request) })

	results := make([]Acked, len(done))
	for i, one := range done {
		results[i] = Acked{Acked: one, Owner: request.Subscriber, Notes: ackNotes(one)}
	}
	return results, err
}

func ackNotes(done app.Acked) (notes []string) {
	if done.WasParked {
		notes = append(notes, fmt.Sprintf("item %d was a dead letter of %s", done.Item, done.Subscription))
	}
	if done.NeverPulled && inbox.MailboxOwner(done.Subscription) == "" { // people read messages without a pull
		notes = append(notes, fmt.Sprintf("item %d had not been pulled in %s yet", done.Item, done.Subscription))
	}
	if done.NoteLost {
		notes = append(notes, fmt.Sprintf("item %d was acked before in %s; the new note is not stored", done.Item, done.Subscription))
	}
	return notes
}

// Nacked is the result of Nack for one item.
type Nacked struct {
	app.Nacked
	Notes []string
}

// Nack gives back the items of a subscriber, or else of one of the caller's roles. The result for an item has a note
// if no pull will deliver it again.
func Nack(ctx context.Context, in *app.Inbox, caller session.Caller, request app.Nack) ([]Nacked, error) {
	done, err := session.WithRoleFallback(caller, &request.Subscriber, func() ([]app.Nacked, error) { return in.Nack(ctx, request) })

	results := make([]Nacked, len(done))
	for i, one := range done {
		results[i] = Nacked{Nacked: one, Notes: nackNotes(one)}
	}
	return results, err
}

func nackNotes(done app.Nacked) []string {
	if !done.Parked {
		return nil
	}
	return []string{fmt.Sprintf("item %d is dead in %s: attempt %d was its last", done.Item, done.Subscription, done.Attempts)}
}
