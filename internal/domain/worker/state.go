package worker

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/lines"
)

// JobFacts is what a share-one subscription has stored about an item.
type JobFacts struct {
	Subscription inbox.Subscription
	Item         inbox.Item // its ID is 0 while it is a scheduled message
	Acked        bool
	Lease        *inbox.Lease // nil if there is none
}

// StateAt returns the word for what has become of the item at now (LIB-11).
func (f JobFacts) StateAt(now int64) string {
	hasLease := f.Lease != nil
	wasScanned := f.Item.ID != 0 && f.Item.ID <= f.Subscription.Scan
	switch {
	case f.Acked:
		return "done"
	case hasLease && f.Lease.IsParked(f.Subscription.Rules, now):
		return "dead"
	case hasLease && f.Lease.Held(now):
		return "running"
	case f.Item.Expired(now):
		return "skipped"
	case hasLease && !lines.HasBegun(*f.Lease):
		return "waiting"
	case hasLease:
		return "retrying"
	case wasScanned:
		return "skipped"
	}
	return "waiting"
}
