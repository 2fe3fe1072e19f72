// Package optimistic describes a publish that a database server can store in one round trip. Most
// publishes only insert an item, with no retention or other work to do. [Publish] lists the
// conditions for that, and the server checks them in the same statement that inserts the item
// (PG-6.6).
package optimistic

import "github.com/tundish-go/tundish/domain/inbox"

// Publish is a request to store Item, if all of this is true at its CreatedAt:
//   - its queue has had items before, and now has fewer than Room;
//   - no scheduled message is due, and no item has expired;
//   - the state with the queue's remembered limits has the data Limits, or does not exist if Limits
//     is empty;
//   - if there is a Dedupe id, it has no record, and no other record is old enough to be deleted.
type Publish struct {
	// Store is the store that the caller uses. If that is a user's wrapper around the real store,
	// the request is declined, because the wrapper expects to see each change.
	Store  any
	Item   inbox.Item
	Dedupe string
	Room   int64
	Limits string
}
