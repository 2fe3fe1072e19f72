package app

import (
	"context"

	"github.com/tundish-go/tundish/app/internal/parking"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Unsubscribe removes a subscriber and its position from a subscription. The subscriber's leases remain until they
// expire (SUB-5).
func (in *Inbox) Unsubscribe(ctx context.Context, name, subscriber string) error {
	if err := inbox.CheckSubscription(name); err != nil {
		return err
	}
	if err := inbox.CheckSubscriber(subscriber); err != nil {
		return err
	}

	return in.store.Update(ctx, func(tx txn.Writer) error {
		b, ok, err := tx.Bound(name, subscriber)
		if err != nil {
			return err
		}
		if !ok {
			if _, err := requireSubscription(tx, name); err != nil {
				return err
			}
			return notBoundError(tx, name, subscriber, tx.Caller().Choose("Status", "tundish status", "status")+" lists the bindings")
		}

		if _, err := parking.ParkExhausted(tx, b.Subscription, in.now()); err != nil {
			return err
		}
		return tx.RemoveBinding(name, subscriber)
	})
}
