package app

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// countLeased counts the unread jobs that have a lease: the retries that are due, and the jobs that wait for their
// keys. So a key that is held up raises the usual alert (KEY-2.1).
func (s *snapshotStats) countLeased(w walk) (lag, error) {
	count, first, err := countUnreadLeases(w)
	if err != nil || count == 0 {
		return lag{}, err
	}

	expired, err := s.expiredItems(w)
	if err != nil {
		return lag{}, err
	}
	claimed, _ := slices.BinarySearch(expired, s.claims[w.sub.Name].Last+1)
	leases, err := w.leasesOn(expired[:claimed])
	if err != nil {
		return lag{}, err
	}
	for _, lease := range leases {
		if w.factsOf(inbox.Item{ID: lease.Item}, &lease).IsUnread() { // but for its expiry
			count--
		}
	}
	if count <= 0 {
		return lag{}, nil
	}

	if _, hasExpired := slices.BinarySearch(expired, first); hasExpired {
		if first, err = firstUnreadLease(w, expired); err != nil {
			return lag{}, err
		}
	}

	backlogs, err := s.reader.Backlogs([]storage.QueuePosition{{Queue: w.sub.Rules.Queue, After: first - 1}})
	if err != nil || backlogs[0].Count == 0 {
		return lag{unread: count}, err
	}
	return lag{unread: count, age: s.now - backlogs[0].CreatedAt}, nil
}

// countUnreadLeases counts the leases of jobs that are unread unless they have expired, and returns the lowest of those jobs.
func countUnreadLeases(w walk) (count, first int64, err error) {
	if isOrdered(w.reader, w.sub) {
		if count, first, err = w.reader.Lines().CountWaiting(w.sub.Name); err != nil {
			return 0, 0, err
		}
	}

	ended := storage.LeaseQuery{State: storage.OpenLease, Ended: new(inbox.LeaseExpiryAt(w.now)), BelowAttempts: w.sub.Rules.MaxAttempts}
	retries, err := w.reader.CountLeases(w.sub.Name, ended)
	if err != nil || retries == 0 {
		return count, first, err
	}

	ended.Limit = 1
	leases, err := w.reader.Leases(w.sub.Name, ended)
	if err != nil {
		return 0, 0, err
	}

	if len(leases) > 0 && (count == 0 || leases[0].Item < first) {
		first = leases[0].Item
	}
	return count + retries, first, nil
}

// firstUnreadLease returns the lowest unread job that has a lease. It reads all open leases. expired must be ascending.
func firstUnreadLease(w walk, expired []int64) (int64, error) {
	leases, err := w.reader.Leases(w.sub.Name, storage.LeaseQuery{State: storage.OpenLease})
	if err != nil {
		return 0, err
	}

	for _, lease := range leases {
		_, hasExpired := slices.BinarySearch(expired, lease.Item)
		if !hasExpired && w.factsOf(inbox.Item{ID: lease.Item}, &lease).IsUnread() {
			return lease.Item, nil
		}
	}
	return 0, nil
}
