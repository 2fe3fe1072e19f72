package app

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// withdrawal has items that their publisher takes back, and what the filters say about them.
type withdrawal struct {
	queue   string
	items   []int64 // ascending
	filters filterResults
}

// prepareWithdrawal runs the filters of the queue's subscriptions, without the write lock.
func (in *Inbox) prepareWithdrawal(ctx context.Context, queue string, items []int64) (withdrawal, error) {
	w := withdrawal{queue, slices.Compact(slices.Sorted(slices.Values(items))), filterResults{evaluators: map[string]*evaluator{}}}
	if len(items) == 0 {
		return w, nil
	}
	if err := inbox.CheckQueue(queue); err != nil {
		return w, err
	}
	err := in.store.View(ctx, func(r storage.Reader) error {
		subs, err := r.SubscriptionsOn(queue)
		for _, sub := range subs {
			w.filters.evaluators[sub.Name] = in.newEvaluator(inbox.Rules{Filter: sub.Rules.Filter}, in.now())
			for _, id := range w.items {
				w.filters.wanted = append(w.filters.wanted, inbox.Loss{Subscription: sub.Name, Item: id})
			}
		}
		return err
	})
	if err == nil {
		err = in.runFilters(ctx, &w.filters)
	}
	return w, err
}

// apply deletes the items that are still unread, and returns them (PUB-5).
func (w withdrawal) apply(tx storage.Writer, now int64) (removed []int64, err error) {
	if len(w.items) == 0 {
		return nil, nil
	}
	readers, err := parkAll(tx, w.queue, now)
	if err != nil {
		return nil, err
	}
	for _, id := range w.items {
		unread, err := w.unread(tx, id, readers, now)
		if err != nil {
			return nil, err
		}
		if unread {
			removed = append(removed, id)
		}
	}
	if len(removed) == 0 {
		return nil, nil
	}
	before := snapshot(readers)
	if err := removeItems(tx, w.queue, removed); err != nil {
		return nil, err
	}
	if err := advance(tx, w.queue, removed, readers); err != nil {
		return nil, err
	}
	return removed, putChanged(tx, before, readers)
}

func (w withdrawal) unread(r storage.Reader, id int64, readers []inbox.QueueReader, now int64) (bool, error) {
	item, found, err := r.Item(id)
	if err != nil || !found || item.Queue != w.queue {
		return false, err
	}
	acks, err := r.Acks([]int64{id})
	if err != nil {
		return false, err
	}
	leases, err := r.LeasesOn([]int64{id})
	readers = slices.DeleteFunc(slices.Clone(readers), func(reader inbox.QueueReader) bool {
		sub := reader.Subscription
		e := w.filters.evaluators[sub.Name]
		return e != nil && e.rules.Filter == sub.Rules.Filter && !w.filters.matches(sub.Name, id)
	})
	return inbox.Withdrawn(id, readers, acks, leases, now), err
}
