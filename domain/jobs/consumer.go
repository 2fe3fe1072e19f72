package jobs

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// This file has the pure rules that apply only to a consumer, which is a running call of the
// library's Consume (LIB-2, LIB-7). They say how it divides its workers between retries and new
// items, and how it names its subscriptions. The rules for all leases are in domain/inbox.

// Balance decides whether retries or new items go first in a consumer's next turn (LIB-2.9). The kind that goes first
// gets as many free workers as it needs, and the other kind gets the rest. A turn therefore usually leases only one
// kind, which touches fewer database pages than leasing a mix would. While both kinds are waiting, each gets half of
// the workers over time.
//
// The zero value gives retries the first turn.
type Balance struct {
	retriesAhead int // retries started while retries went first, minus the same count for new items
}

// RetriesFirst reports whether retries go first in the next turn.
func (b Balance) RetriesFirst() bool { return b.retriesAhead <= 0 }

// RetrySlots returns how many of the free workers get a retry, given how many retries and new items are waiting. The
// PostgreSQL function tundish_take_turn duplicates this rule, so change both together.
func (b Balance) RetrySlots(free, retries, newItems int) int {
	if b.RetriesFirst() {
		return min(retries, free)
	}
	return min(retries, max(0, free-newItems))
}

// After returns the balance after a turn that started the given numbers of retries and new items. Only the kind that
// went first is counted, because the other kind used only workers that would otherwise have been idle.
func (b Balance) After(retries, newItems int) Balance {
	if b.RetriesFirst() {
		return Balance{b.retriesAhead + retries}
	}
	return Balance{b.retriesAhead - newItems}
}

// SortLongestDueFirst sorts expired leases so that the one that expired earliest comes first. If a lease's Until is
// still after now, it counts as expired only because the clock was wrong when it was granted (STO-7). Its real expiry
// time is unknown, so it is sorted first.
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

// RoundUpDelay returns the number of seconds to add to now.Unix() so that at least delay seconds pass. The result can
// be one more than delay, because the Unix method rounds down (LIB-7.1, TIME-1.8).
func RoundUpDelay(delay int64, now time.Time) int64 {
	if delay > 0 && now.Nanosecond() > 0 {
		return delay + 1
	}
	return delay
}

// QueueSubscription returns the subscription name that consumers with the given name use for queue when a subscription
// with their plain name already reads another queue. An example is billing.refunds-1a2b3c4d (LIB-2.7). The hash
// prevents collisions with names that people choose, and between queue names that become identical when truncated.
func QueueSubscription(name, queue string) string {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(name + " " + queue)) // it never fails
	suffix := fmt.Sprintf("-%08x", sum.Sum32())
	return inbox.FitName(name+"."+queue, inbox.MaxNameBytes-len(suffix)) + suffix
}

// ConsumerName is the inverse of [QueueSubscription]. It returns subscription unchanged if it is already a plain name,
// or if the consumers' name was so long that it was truncated.
func ConsumerName(subscription, queue string) string {
	for end := range subscription {
		if name := subscription[:end]; QueueSubscription(name, queue) == subscription {
			return name
		}
	}
	return subscription
}

// MadeFor reports whether subscription, which reads queue, belongs to the consumers with the given
// name.
func MadeFor(name, subscription, queue string) bool {
	return subscription == name || subscription == QueueSubscription(name, queue)
}
