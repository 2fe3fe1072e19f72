package app

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// markExpired changes the result of a matching item to Expired if the item has expired, so that no
// pull delivers it. Under share all, an expired item that the subscriber has acked becomes
// NotMatched, so that it does not count as dropped (TIME-7).
func (w *windowBuilder) markExpired(item inbox.Item, entry *inbox.ScannedItem) error {
	switch {
	case entry.Result == inbox.Matched && item.Expired(w.evaluator.now):
		entry.Result, entry.Text = inbox.Expired, ""
	case entry.Result != inbox.Expired:
		return nil
	}
	if w.rules().Share == inbox.One {
		return nil
	}
	ack, acked, err := w.reader.Ack(w.name(), item.ID)
	if acked && ack.Owner == w.window.Bound.Binding.Subscriber {
		entry.Result = inbox.NotMatched
	}
	return err
}

// dropExpiredRetries returns the leases whose items have not expired. It adds the other items to
// the window's ExpiredRetries.
func (w *windowBuilder) dropExpiredRetries(leases []inbox.Lease) ([]inbox.Lease, error) {
	expiries, err := w.reader.Expiries(itemsOf(leases))
	if err != nil || len(expiries) == 0 {
		return leases, err
	}
	return slices.DeleteFunc(leases, func(lease inbox.Lease) bool {
		item := inbox.Item{ExpiresAt: expiries[lease.Item]}
		lapsed := item.Expired(w.evaluator.now)
		if lapsed {
			w.window.ExpiredRetries = append(w.window.ExpiredRetries, lease.Item)
		}
		return lapsed
	}), nil
}

// expiredItems returns the ids of expired items of a queue, ascending and no more than most. It
// leaves out leased items, and those in released (TIME-8).
func expiredItems(tx storage.Reader, queue string, now int64, released []int64, most int) ([]int64, error) {
	ids, err := tx.Expired(queue, now, most)
	ids = slices.DeleteFunc(ids, func(id int64) bool { return slices.Contains(released, id) })
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	leases, err := tx.LeasesOn(ids)
	return inbox.Unleased(ids, leases, now), err
}

// union adds ids to removed, up to most. Both must be ascending, and so is the result.
func union(removed, ids []int64, most int) []int64 {
	for _, id := range ids {
		if len(removed) == most {
			break
		}
		if !slices.Contains(removed, id) {
			removed = append(removed, id)
		}
	}
	slices.Sort(removed)
	return slices.Compact(removed)
}
