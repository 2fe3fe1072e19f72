package private

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Store is what one of our stores offers in addition to the released ports. Each of them embeds an
// Offer[Store], so a user's type that embeds the store inherits the offer. A function is nil if the
// store lacks the ability.
type Store struct {
	// Self is the store's pointer to itself, by which [Wraps] tells it from a user's type.
	Self any

	// Publish stores an item in one round trip to a server, if the request's conditions hold. id is
	// the new item's id, or 0 if nothing was stored. tried reports whether the request was sent.
	// Only a store on a server has it. It bypasses Update, so ask [Wraps] before calling it.
	Publish func(context.Context, OptimisticPublish) (id int64, tried bool, err error)

	// ReportWrites calls report soon after any process may have committed, until ctx ends. It may
	// miss commits or return early. Of concurrent calls, only one reports at a time.
	ReportWrites func(ctx context.Context, report func())
}

// StoreOf returns what a store offers. That is the zero value, unless store is or embeds one of ours.
func StoreOf(store any) Store { return Of[Store](store) }

// Wraps reports whether v embeds one of our stores, and is not that store itself. Such a wrapper
// expects its own methods to see each change, so no fast path may bypass them.
func Wraps(v any) bool {
	self := StoreOf(v).Self
	return self != nil && self != v
}

// OptimisticPublish is a request that a server can carry out in one round trip, because most
// publishes only insert an item, with no retention or other work to do (PG-6.6). The statement that
// inserts Item checks that all of this is true at its CreatedAt:
//   - its queue has had items before, and now has fewer than Room;
//   - no scheduled message is due, and no item has expired;
//   - no scheduled message would be overtaken by it (see [Schedule]);
//   - the state with the queue's remembered limits has the data Limits, or does not exist if Limits
//     is empty;
//   - if there is a Dedupe id, it has no record, and no other record is old enough to be deleted.
type OptimisticPublish struct {
	Item   inbox.Item
	Dedupe string
	Room   int64
	Limits string
}
