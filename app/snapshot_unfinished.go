package app

import (
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// An unfinished job is either unread, or has a live lease because it runs or waits for its retry. The overview already
// has the age of the oldest unread job, and all live leases. So finding the oldest unfinished job takes no further search
// among leases, which would have to pass over the dead letters again (VIEW-9.10).

// setUnfinishedAges sets UnfinishedAge in the statuses that s.overview has returned, which are in the order of s.subs.
func (s *snapshotStats) setUnfinishedAges(statuses []SubscriptionStatus) error {
	firstItems, err := s.firstLeasedItems()
	if err != nil {
		return err
	}

	for i, sub := range s.subs {
		if !jobs.GrantsLeases(sub.Rules) {
			continue
		}

		var leasedAge int64
		if live := s.liveLeases[sub.Name]; len(live) > 0 {
			leasedAge, err = s.ageOfLeased(s.walkOf(sub), live, firstItems[live[0].Item])
			if err != nil {
				return err
			}
		}
		statuses[i].UnfinishedAge = max(statuses[i].Age, leasedAge)
	}
	return nil
}

// firstLeasedItems returns the item of each subscription's first live lease, by id. A server gets one query for all.
func (s *snapshotStats) firstLeasedItems() (map[int64]inbox.Item, error) {
	var ids []int64
	for _, sub := range s.subs {
		if live := s.liveLeases[sub.Name]; len(live) > 0 {
			ids = append(ids, live[0].Item)
		}
	}
	return headsByID(s.reader, ids)
}

// ageOfLeased returns the age of the oldest unfinished job among those with a live lease, or 0. first is the item of the
// first lease, and is zero if a damaged database lacks it.
func (s *snapshotStats) ageOfLeased(w walk, live []inbox.Lease, first inbox.Item) (int64, error) {
	if first.ID != 0 && w.factsOf(first, &live[0]).State() != jobs.Expired {
		return s.now - first.CreatedAt, nil
	}

	expired, err := s.expiredItems(w)
	if err != nil {
		return 0, err
	}
	for _, lease := range live[1:] {
		_, hasExpired := slices.BinarySearch(expired, lease.Item)
		if hasExpired && !lease.Held(s.now) { // expiry does not stop a running job
			continue
		}

		heads, err := txn.Heads(s.reader, []int64{lease.Item})
		if err != nil {
			return 0, err
		}
		if len(heads) > 0 {
			return s.now - heads[0].CreatedAt, nil
		}
	}
	return 0, nil
}

// headsByID returns those of some items that exist. They may lack their keys and payloads.
func headsByID(r txn.Reader, ids []int64) (map[int64]inbox.Item, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	heads, err := txn.Heads(r, ids)
	if err != nil {
		return nil, err
	}

	byID := make(map[int64]inbox.Item, len(heads))
	for _, item := range heads {
		byID[item.ID] = item
	}
	return byID, nil
}
