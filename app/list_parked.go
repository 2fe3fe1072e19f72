package app

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/tundish-go/tundish/app/internal/parking"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxListedParked is how many parked items an overview lists for a subscription.
const maxListedParked = 100

// loadParked finds the parked items by their leases, so that the listing need not read the whole queue.
func (l *listing) loadParked() error {
	leases, err := parking.Leases(l.reader, l.sub, l.now, math.MaxInt32)
	if err != nil {
		return err
	}

	for _, lease := range leases {
		l.parked = append(l.parked, lease.Item)
	}
	return nil
}

// scan is the reader's Scan. With Parked, it passes over all other items.
func (l *listing) scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	if !l.Parked {
		return l.reader.Scan(scan, yield)
	}

	first, _ := slices.BinarySearch(l.parked, scan.After+1)
	end, _ := slices.BinarySearch(l.parked, cmp.Or(scan.Through, l.last)+1)
	ids := slices.Clone(l.parked[first:max(first, end)])
	if scan.Descending {
		slices.Reverse(ids)
	}

	items, yielded := txn.ItemBatch{Reader: l.reader}, 0
	for i := range ids {
		item, found, err := items.First(ids[i:])
		if err != nil {
			return err
		}
		hasKey := scan.Key == nil || item.Key != nil && *item.Key == *scan.Key
		if !found || !hasKey {
			continue
		}

		yielded++
		if more, err := yield(item); err != nil || !more || yielded == scan.Limit {
			return err
		}
	}
	return nil
}

// keepParked returns those of the items that are parked in the subscription.
func (l *listing) keepParked(items []int64) ([]int64, error) {
	leases, err := l.reader.LeasesOn(items)
	if err != nil {
		return nil, err
	}
	parked := make(map[int64]bool)
	for _, lease := range leases {
		if lease.Subscription == l.sub.Name && lease.IsParked(l.sub.Rules, l.now) {
			parked[lease.Item] = true
		}
	}
	return slices.DeleteFunc(items, func(id int64) bool { return !parked[id] }), nil
}

// checkReadsQueue returns an error if the subscription reads another queue.
func checkReadsQueue(sub inbox.Subscription, queue string) error {
	if sub.Rules.Queue == queue {
		return nil
	}
	return &domain.Error{
		Code: domain.NotFound, Text: fmt.Sprintf("the subscription %q reads the queue %q, and not %q", sub.Name, sub.Rules.Queue, domain.Shorten(queue)),
		Remedy: "name its queue",
	}
}
