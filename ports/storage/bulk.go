package storage

import "github.com/tundish-go/tundish/domain/inbox"

// BulkReader is a [Reader] that serves many lookups in one call. It is optional, and only helps a
// store for which each query is a round trip. Ids may be unknown or repeated.
type BulkReader interface {
	// Heads returns the given items without Key and Payload, by id.
	Heads(items []int64) ([]inbox.Item, error)
	// DedupesOf returns the records of the given ids in a queue, in bytewise order.
	DedupesOf(queue string, ids []string) ([]inbox.Dedupe, error)
	// Upcoming returns a binding, its next n items at most, and the leases on the items with the
	// ids in leased.
	Upcoming(subscription, subscriber string, n int, leased []int64) (Upcoming, error)
}

// Upcoming is what a consumer reads in each of its transactions.
type Upcoming struct {
	Bound   inbox.BoundSubscription // zero if there is no such binding
	Heads   []inbox.Item            // the first items after the subscription's Scan, without Key and Payload
	Claimed map[int64]bool          // those of them with an ack or a lease in the subscription
	Leases  []inbox.Lease           // as from LeasesOn
}

// BulkWriter is a [Writer] that makes many writes in one call. It is optional, like [BulkReader].
// Each method has the effect of calling PutLease, PutAck or PutDedupe for each record. No record
// may replace another of the same call, and their subscriptions must exist.
type BulkWriter interface {
	PutLeases(leases []inbox.Lease) error
	PutAcks(acks []inbox.Ack) error
	PutDedupes(records []inbox.Dedupe) error
}
