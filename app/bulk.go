package app

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// minBulk is the number of records from which one large write is faster than small ones.
const minBulk = 6

// putAll stores records in bulk if the store can, and else one by one.
func putAll[T any](tx storage.Writer, records []T, one func(T) error, all func(storage.BulkWriter, []T) error) error {
	if bulk, ok := tx.(storage.BulkWriter); ok && len(records) >= minBulk {
		return all(bulk, records)
	}
	for _, record := range records {
		if err := one(record); err != nil {
			return err
		}
	}
	return nil
}

// upcomingOf reads the facts of a consumer's transaction. Only a server sends the next n items too.
func upcomingOf(r storage.Reader, c *Consumer, n int, leased []int64) (u storage.Upcoming, err error) {
	if bulk, ok := r.(storage.BulkReader); ok {
		u, err = bulk.Upcoming(c.Subscription, c.Subscriber, n, leased)
	} else {
		u.Leases, err = r.LeasesOn(leased)
	}
	if err == nil && u.Bound == (inbox.BoundSubscription{}) {
		u.Bound, err = requireBound(r, c.Subscription, c.Subscriber)
	}
	return u, err
}

func dedupesOf(r storage.Reader, queue string, ids []string) (records []inbox.Dedupe, err error) {
	if bulk, ok := r.(storage.BulkReader); ok && len(ids) > 1 {
		return bulk.DedupesOf(queue, ids)
	}
	for _, id := range ids {
		record, found, err := r.Dedupe(queue, id)
		if err != nil {
			return nil, err
		}
		if found {
			records = append(records, record)
		}
	}
	return records, nil
}
