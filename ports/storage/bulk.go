package storage

import "github.com/tundish-go/tundish/domain/inbox"

// BulkReader is a [Reader] that answers many lookups at once. It is optional, and only helps a
// store for which each question is a round trip. Ids may be unknown or repeated.
type BulkReader interface {
	// Heads returns the given items without Key and Payload, by id.
	Heads(items []int64) ([]inbox.Item, error)
	// DedupesOf returns the records of the given ids in a queue, in bytewise order.
	DedupesOf(queue string, ids []string) ([]inbox.Dedupe, error)
}
