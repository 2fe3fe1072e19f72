package storage

import "github.com/tundish-go/tundish/domain/inbox"

// BulkReader is a [Reader] that serves many lookups in one call. It is optional, and only helps a
// store for which each query is a round trip. Ids may be unknown or repeated.
type BulkReader interface {
	// Heads returns the given items without Key and Payload, by id.
	Heads(items []int64) ([]inbox.Item, error)
	// DedupesOf returns the records of the given ids in a queue, in bytewise order.
	DedupesOf(queue string, ids []string) ([]inbox.Dedupe, error)
	// Upcoming makes three reads in one call. It returns the subscriber's binding to the
	// subscription, up to n items after the subscription's position, and the leases on the items
	// whose ids are in leased.
	Upcoming(subscription, subscriber string, n int, leased []int64) (Upcoming, error)
}

// Upcoming is what a consumer reads in each of its transactions.
type Upcoming struct {
	Bound   inbox.BoundSubscription // zero if there is no such binding
	Heads   []inbox.Item            // the first items after the subscription's Scan, without Key and Payload
	Claimed map[int64]bool          // the ids in Heads that have an ack or a lease in the subscription
	Leases  []inbox.Lease           // as from LeasesOn
}

// BulkWriter is a [Writer] that makes many writes in one call. It is optional, like [BulkReader].
// Each method has the effect of calling PutLease, PutAck or PutDedupe for each record. The caller
// must not pass two records of which one would replace the other, or a record whose subscription
// does not exist.
type BulkWriter interface {
	PutLeases(leases []inbox.Lease) error
	PutAcks(acks []inbox.Ack) error
	PutDedupes(records []inbox.Dedupe) error
}
