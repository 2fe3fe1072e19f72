package jobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Usage describes what the subscriptions of a queue have done with some of its items.
type Usage struct {
	Readers []inbox.QueueReader
	Acks    []inbox.Ack
	Leases  []inbox.Lease
	Shown   []int64 // items delivered without a lease that have not been acked yet
}

// Deletable returns the items that a subscription acked before the given Unix time and that no other subscription
// needs, in ascending order. An item is needed while it is unread, awaits an ack, or is a dead letter. If any
// subscription has unusable rules, there is no way to tell what it needs, so all items are kept (LIB-16).
func (u Usage) Deletable(subscription string, before int64) (items []int64) {
	if slices.ContainsFunc(u.Readers, func(r inbox.QueueReader) bool { return r.Subscription.Broken != "" }) {
		return nil
	}
	for _, ack := range u.Acks {
		if ack.Subscription == subscription && ack.At < before {
			items = append(items, ack.Item)
		}
	}
	slices.Sort(items)

	isNeeded := map[int64]bool{}
	for _, loss := range inbox.Losses(u.Readers, items, u.Acks, u.Leases) {
		isNeeded[loss.Item] = true
	}
	for _, lease := range u.Leases {
		isNeeded[lease.Item] = true
	}
	for _, item := range u.Shown {
		isNeeded[item] = true
	}
	return slices.DeleteFunc(items, func(item int64) bool { return isNeeded[item] })
}
