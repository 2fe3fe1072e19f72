// Package worker has the rules that only a consumer follows (LIB-2, LIB-7). Those of all leases are
// in domain/inbox.
package worker

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// RetrySlots returns how many of the free workers get a retry, when so many retries and new items
// wait. Each kind gets half, and also what the other leaves. An odd worker goes to a new item if
// newFirst is true (LIB-2.9).
func RetrySlots(free, retries, fresh int, newFirst bool) int {
	half := (free + 1) / 2
	if newFirst {
		half = free / 2
	}
	return min(retries, max(half, free-fresh))
}

// NewFirst returns newFirst for the turn after one that took so many retries and new items.
func NewFirst(before bool, retries, fresh int) bool {
	if retries == fresh {
		return before
	}
	return retries > fresh
}

// SortLongestDueFirst sorts leases that have ended by now. Nobody knows when a lease ended that a
// wrong clock granted (STO-7), so it counts as the oldest.
func SortLongestDueFirst(leases []inbox.Lease, now int64) {
	endedAt := func(l inbox.Lease) int64 {
		if l.Until > now {
			return 0
		}
		return l.Until
	}
	slices.SortFunc(leases, func(a, b inbox.Lease) int {
		return cmp.Or(cmp.Compare(endedAt(a), endedAt(b)), cmp.Compare(a.Item, b.Item))
	})
}

// RoundUpDelay returns the seconds to add to now.Unix() so that at least delay seconds pass. The
// Unix second began up to a second before now (LIB-7.1).
func RoundUpDelay(delay int64, now time.Time) int64 {
	if delay > 0 && now.Nanosecond() > 0 {
		return delay + 1
	}
	return delay
}

// QueueSubscription returns the name of the subscription that consumers get for a queue if their name
// reads another one, such as billing.refunds-1a2b3c4d (LIB-2.7). The hash keeps it apart from names
// that people choose, and from those of queues that look the same once they are cut.
func QueueSubscription(name, queue string) string {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(name + " " + queue)) // it never fails
	suffix := fmt.Sprintf("-%08x", sum.Sum32())
	return inbox.FitName(name+"."+queue, inbox.MaxNameBytes-len(suffix)) + suffix
}

// MadeFor reports whether a subscription that reads a queue is that of the consumers with a name.
func MadeFor(name, subscription, queue string) bool {
	return subscription == name || subscription == QueueSubscription(name, queue)
}
