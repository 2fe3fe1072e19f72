package memory

import (
	"maps"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func (r reader) AllBindings() ([]inbox.Binding, error) {
	return r.bindings.Pick(func(inbox.Binding) bool { return true }, bySubscriptionAndSubscriber), nil
}

func (r reader) LastDeliveries() (map[string]int64, error) {
	return maps.Collect(maps.All(r.deliveries.Rows)), nil
}

func (r reader) Claims() (map[string]storage.Claims, error) {
	all := map[string]storage.Claims{}
	add := func(c claimKey, leased bool) {
		old := all[c.subscription]
		all[c.subscription] = storage.Claims{Leased: old.Leased || leased, Last: max(old.Last, c.item)}
	}
	for c := range r.acks.Rows {
		add(c, false)
	}
	for c := range r.leases.Rows {
		add(c, true)
	}
	return all, nil
}

func (r reader) Backlogs(positions []storage.QueuePosition) ([]storage.Backlog, error) {
	backlogs := make([]storage.Backlog, len(positions))
	for i, p := range positions {
		if items := r.itemsAfter(p.Queue, p.After); len(items) > 0 {
			backlogs[i] = storage.Backlog{Count: int64(len(items)), First: items[0].ID, CreatedAt: items[0].CreatedAt}
		}
	}
	return backlogs, nil
}
