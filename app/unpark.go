package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Unpark makes parked items deliverable again, all or none (ACK-3).
type Unpark struct {
	Items        []int64 // repeated ids count once
	Subscription string
}

// Unpark resets the attempts of parked items and makes them due at once. It returns
// each item once. If an item is not parked, the code is domain.NotFound, and nothing
// changes (ACK-3).
func (in *Inbox) Unpark(ctx context.Context, u Unpark) ([]int64, error) {
	if err := someItems(u.Items); err != nil {
		return nil, err
	}
	if err := inbox.CheckSubscription(u.Subscription); err != nil {
		return nil, err
	}
	items := distinct(u.Items)
	err := in.store.Update(ctx, func(tx storage.Writer) error {
		sub, err := requireSubscription(tx, u.Subscription)
		if err != nil {
			return err
		}
		if err := usable(sub); err != nil {
			return err
		}
		now := in.now()
		if sub, err = park(tx, sub, now); err != nil {
			return err
		}
		for _, id := range items {
			if err := unparkOne(tx, sub, id, now); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return items, nil
}

func unparkOne(tx storage.Writer, sub inbox.Subscription, id, now int64) error {
	item, err := requireItem(tx, id)
	if err != nil {
		return err
	}
	if item.Queue != sub.Rules.Queue {
		return otherQueue(sub, item)
	}
	var known *inbox.Lease
	lease, ok, err := tx.Lease(sub.Name, id)
	if err != nil {
		return err
	}
	if ok {
		known = &lease
	}
	free, err := inbox.DecideUnpark(sub, id, known, now)
	if err != nil {
		return err
	}
	if err := forgetFailures(tx, lease); err != nil {
		return err
	}
	return tx.PutLease(free)
}
