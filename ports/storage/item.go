package storage

import "github.com/tundish-go/tundish/domain/inbox"

// Scan selects the items in one queue whose ids are greater than After, ordered by id.
type Scan struct {
	Queue      string
	After      int64
	Through    int64   // the highest id to select; 0 means no limit
	Key        *string // only items with this key
	Descending bool    // newest first
	Limit      int     // 0 means no limit
	HeadsOnly  bool    // leave Key and Payload empty without reading them
}

// ItemReader reads items.
type ItemReader interface {
	// Item returns an item. The ok result is false if there is none.
	Item(id int64) (item inbox.Item, ok bool, err error)
	// Scan calls yield for each item until yield returns false or an error. Scan then returns the error, if any. The
	// yield function may call other methods on the same reader, and may retain the item.
	Scan(scan Scan, yield func(inbox.Item) (bool, error)) error
	// Older returns the ids of a queue's items that were created before the given time. It selects up to limit items,
	// ordered by CreatedAt and then by id, and returns their ids in ascending order. The caller passes a positive
	// limit.
	Older(queue string, before int64, limit int) ([]int64, error)
	// FirstSince returns the lowest id among a queue's items created at or after the given time, or 0 if there are
	// none.
	FirstSince(queue string, since int64) (int64, error)
	// Expired returns the ids of a queue's items that expire at or before the given time (see [inbox.Item.Expired]). It
	// selects them as Older does, but orders them by ExpiresAt and then by id.
	Expired(queue string, at int64, limit int) ([]int64, error)
	// Expiries returns when the given items expire. Items that never expire are omitted.
	Expiries(items []int64) (map[int64]int64, error)
	// NextAfter returns the lowest id in a queue that is greater than the given id, or 0 if there is none.
	NextAfter(queue string, id int64) (int64, error)
}

// ItemWriter changes items.
type ItemWriter interface {
	// Insert stores an item and returns its id, which is higher than every id ever assigned, in any queue. It ignores
	// item.ID. The caller may reuse the payload's memory afterward.
	Insert(item inbox.Item) (int64, error)
	// InsertAll stores several items in one queue, and returns their ids in order. The ids are consecutive, so the
	// first one determines the rest. InsertAll is faster than calling Insert repeatedly.
	InsertAll(items []inbox.Item) ([]int64, error)
	// Remove deletes items from a queue, along with their acks, leases, shown marks and failures. It ignores ids that
	// do not exist or that belong to another queue.
	Remove(queue string, ids []int64) error
}

// QueueCounter counts items. Its methods are called often, so they should be as fast for a long queue as for a
// short one.
type QueueCounter interface {
	// Queues returns the queues that have items, sorted bytewise by name.
	Queues() ([]inbox.QueueCount, error)
	// Count returns the number of items in a queue.
	Count(queue string) (int64, error)
	// Newest returns the highest id in a queue, or 0 if the queue is empty.
	Newest(queue string) (int64, error)
}
