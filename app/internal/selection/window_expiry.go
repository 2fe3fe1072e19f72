package selection

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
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
	if err != nil {
		return err
	}

	if acked && ack.Owner == w.window.Bound.Binding.Subscriber {
		entry.Result = inbox.NotMatched
	}
	return nil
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
		expired := item.Expired(w.evaluator.now)
		if expired {
			w.window.ExpiredRetries = append(w.window.ExpiredRetries, lease.Item)
		}
		return expired
	}), nil
}
