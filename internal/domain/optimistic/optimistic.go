// Package optimistic describes a publish that a server can store in one round trip, because it
// names in advance the facts under which no rule has anything else to do (PG-6.6).
package optimistic

import "github.com/tundish-go/tundish/domain/inbox"

// Publish stores Item, if all of this is true at its CreatedAt:
//   - its queue has had items, and has fewer than Room;
//   - no message is due, and no item has expired;
//   - the state with the queue's held limits has the data Limits, or none if that is empty;
//   - if there is a Dedupe id, it has no record, and no other record is old enough to be forgotten.
type Publish struct {
	// Store is the store as the caller knows it. One that a user has wrapped declines, because
	// the wrapper expects to see each change.
	Store  any
	Item   inbox.Item
	Dedupe string
	Room   int64
	Limits string
}
