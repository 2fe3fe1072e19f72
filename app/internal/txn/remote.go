package txn

import (
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Each function in this file is a method of [storage.Remote]. On a local store, it reads one record after the other.

// BoundByEach returns the bindings of different subscribers, in any order.
func BoundByEach(r storage.Reader, subscribers []string) (all []inbox.BoundSubscription, _ error) {
	if server := r.Remote(); server != nil && len(subscribers) == 2 {
		return server.BoundByBoth(subscribers[0], subscribers[1])
	}
	for _, subscriber := range subscribers {
		more, err := r.BoundBy(subscriber)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	return all, nil
}

// Readers returns the subscriptions of a queue with their bindings.
func Readers(r storage.Reader, queue string) ([]inbox.QueueReader, error) {
	if server := r.Remote(); server != nil {
		return server.Readers(queue)
	}
	subs, err := r.SubscriptionsOn(queue)
	if err != nil {
		return nil, err
	}
	return readEach(subs, func(sub inbox.Subscription) (inbox.QueueReader, bool, error) {
		bindings, err := r.Bindings(sub.Name)
		return inbox.QueueReader{Subscription: sub, Bindings: bindings}, true, err
	})
}

// Heads returns items, which may lack their keys and payloads.
func Heads(r storage.Reader, items []int64) ([]inbox.Item, error) {
	if server := r.Remote(); server != nil {
		return server.Heads(items)
	}
	return readEach(items, r.Item)
}

// DedupesOf returns the records of some ids in a queue.
func DedupesOf(r storage.Reader, queue string, ids []string) ([]inbox.Dedupe, error) {
	if server := r.Remote(); server != nil && len(ids) > 1 {
		return server.DedupesOf(queue, ids)
	}
	return readEach(ids, func(id string) (inbox.Dedupe, bool, error) { return r.Dedupe(queue, id) })
}

// ScheduledHeads returns scheduled messages without their payloads. They may also lack their keys.
func ScheduledHeads(r storage.Reader, numbers []int64) ([]inbox.Scheduled, error) {
	if server := r.Remote(); server != nil && len(numbers) > 0 {
		return server.ScheduledHeads(numbers)
	}
	return readEach(numbers, func(number int64) (message inbox.Scheduled, found bool, err error) {
		err = r.Scheduled(storage.ScheduleQuery{Number: number, HeadsOnly: true}, func(s inbox.Scheduled) (bool, error) {
			message, found = s, true
			return false, nil
		})
		return message, found, err
	})
}

// Upcoming returns what a consumer's turn reads. On a local store, it has no Heads.
func Upcoming(r storage.Reader, subscription, subscriber string, n int, leased []int64) (u storage.Upcoming, err error) {
	if server := r.Remote(); server != nil {
		return server.Upcoming(subscription, subscriber, n, leased)
	}
	if u.Leases, err = r.LeasesOn(leased); err != nil {
		return u, err
	}
	bound, isBound, err := r.Bound(subscription, subscriber)
	if err != nil {
		return u, err
	}

	if isBound {
		u.Bound = bound
	}
	return u, nil
}

// MayBeExhausted is like Exhausted, but may name further subscriptions of attempts.
func MayBeExhausted(r storage.Reader, attempts map[string]int64, ended inbox.LeaseExpiry) ([]string, error) {
	if server := r.Remote(); server != nil && len(attempts) > 0 {
		return server.Exhausted(attempts, ended)
	}
	return slices.Collect(maps.Keys(attempts)), nil
}

// readEach returns the records that read finds for the keys.
func readEach[Key, Record any](keys []Key, read func(Key) (Record, bool, error)) (records []Record, _ error) {
	for _, key := range keys {
		record, found, err := read(key)
		if err != nil {
			return nil, err
		}
		if found {
			records = append(records, record)
		}
	}
	return records, nil
}
