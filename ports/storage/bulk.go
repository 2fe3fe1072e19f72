package storage

import "github.com/tundish-go/tundish/domain/inbox"

// BulkReader is a [Reader] that answers many lookups at once. It is optional, and only helps a
// store for which each question is a round trip. Ids may be unknown or repeated.
type BulkReader interface {
	// Heads returns the given items without Key and Payload, by id.
	Heads(items []int64) ([]inbox.Item, error)
	// DedupesOf returns the records of the given ids in a queue, in bytewise order.
	DedupesOf(queue string, ids []string) ([]inbox.Dedupe, error)
	// Upcoming returns a binding, at most n heads, and the leases on the items leased.
	Upcoming(subscription, subscriber string, n int, leased []int64) (Upcoming, error)
}

// Upcoming is what a consumer reads in each of its transactions.
type Upcoming struct {
	Bound   inbox.BoundSubscription // zero if there is no such binding
	Heads   []inbox.Item            // the first items after the subscription's Scan, as from Heads
	Claimed map[int64]bool          // those of them with an ack or a lease in the subscription
	Leases  []inbox.Lease           // as from LeasesOn
}

// BulkWriter is a [Writer] that makes many writes at once. It is optional, like [BulkReader]. Each
// method does what its namesake does for one record. No record may replace another of the same call,
// and their subscriptions must exist.
type BulkWriter interface {
	PutLeases(leases []inbox.Lease) error
	PutAcks(acks []inbox.Ack) error
	PutDedupes(records []inbox.Dedupe) error
}
