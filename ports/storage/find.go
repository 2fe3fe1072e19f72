package storage

import "github.com/tundish-go/tundish/domain/inbox"

// Finder is a [Reader] that finds items in several queues at once. It is optional.
type Finder interface {
	// ItemIDs returns the ids of the selected items, the newest first. It reads no payload.
	ItemIDs(query ItemQuery) ([]int64, error)
	// ScanItems calls yield as Scan does, for those of the items whose payload contains text.
	// The ids are distinct and descending, and the items come in that order.
	ScanItems(ids []int64, text string, yield func(inbox.Item) (bool, error)) error
}

// ItemQuery selects items. A zero field selects everything.
type ItemQuery struct {
	// FirstQueue and LastQueue bound the names of the queues, bytewise and inclusively. Both
	// are set, or neither.
	FirstQueue, LastQueue string
	Through               int64 // the highest id
	// Subscription and UnackedBy leave out the items that this subscriber has acked there.
	Subscription, UnackedBy string
	Limit                   int
}

// AckRemover is a [Writer] that can take an ack back. It is optional.
type AckRemover interface {
	// RemoveAck deletes an ack with its note. If there is none, there is no error.
	RemoveAck(subscription string, item int64) error
}
