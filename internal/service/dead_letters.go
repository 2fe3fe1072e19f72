package service

import (
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// DeadLetters calls yield for the newest items that are parked in a subscription, the oldest first.
// A negative limit means all (VIEW-10).
func DeadLetters(ctx context.Context, in *app.Inbox, subscription string, limit int64, yield func(app.ItemView) error) error {
	if err := inbox.CheckSubscription(subscription); err != nil {
		return err
	}
	all, err := in.Overview(ctx)
	if err != nil {
		return err
	}
	for _, sub := range all.Subscriptions {
		if sub.Subscription == subscription {
			return in.List(ctx, app.List{Queue: sub.Queue, Parked: true, Subscription: subscription, Limit: limit}, yield)
		}
	}
	return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no subscription %q", subscription), Remedy: "tundish status --all lists them"}
}

// unparkBatch keeps a transaction short enough for other writers to wait for it.
const unparkBatch = 100

// UnparkAll unparks the items that are parked in a subscription now. It returns those that it has
// unparked, also with an error (ACK-3).
func UnparkAll(ctx context.Context, in *app.Inbox, subscription string) (done []int64, err error) {
	var parked []int64
	err = DeadLetters(ctx, in, subscription, -1, func(v app.ItemView) error {
		parked = append(parked, v.ID)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return unparkInBatches(ctx, in, subscription, parked, unparkBatch)
}

// unparkInBatches passes over items that were acked, unparked or removed meanwhile.
func unparkInBatches(ctx context.Context, in *app.Inbox, subscription string, items []int64, size int) (done []int64, _ error) {
	for batch := range slices.Chunk(items, size) {
		unparked, err := in.Unpark(ctx, app.Unpark{Subscription: subscription, Items: batch})
		if domain.CodeOf(err) == domain.NotFound {
			if err = nil; size > 1 {
				unparked, err = unparkInBatches(ctx, in, subscription, batch, 1)
			}
		}
		if done = append(done, unparked...); err != nil {
			return done, err
		}
	}
	return done, nil
}
