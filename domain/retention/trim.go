package retention

import (
	"math"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Trim holds the facts from which one publish decides what to remove from a queue.
type Trim struct {
	Queue      string
	Limits     Limits           // the publisher's own limits
	Remembered inbox.HeldLimits // the remembered limits of all owners (RET-5)
	Now        int64
	Outdated   []int64 // items that are too old or expired, ascending; all are removed
	Count      int64   // number of other items in the queue
	MaxRemoval int     // how many items the publish may remove, including Outdated (RET-4)
}

// Outdated merges the ids of items that are too old with those of expired items, up to limit in total. Items that are
// too old take precedence. The result is in ascending order and may share memory with aged.
func Outdated(aged, expired []int64, limit int) []int64 {
	all := aged
	for _, id := range expired {
		if len(all) == limit {
			break
		}
		if !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return all
}

// IsOutdated reports whether an item is in t.Outdated.
func (t Trim) IsOutdated(id int64) bool {
	_, found := slices.BinarySearch(t.Outdated, id)
	return found
}

// Sparing reports whether the count limit spares dead letters and waiting jobs. It always does while another owner's
// higher limit overrides the publisher's limit (RET-5.2, RET-6).
func (t Trim) Sparing() bool { return t.Limits.Sparing || len(t.overriding()) > 0 }

// overriding returns the remembered limits that take precedence over the publisher's count limit.
func (t Trim) overriding() inbox.HeldLimits { return t.Remembered.Over(t.Limits.Retention) }

// Excess returns how many items the count limit may remove, beginning with the oldest item after
// spared.Through (RET-1, RET-4.6, RET-5.2). If dependsOnAge is true, a remembered limit keeps some
// of these items unless they exceed its maximum age. The caller must then stop at the first item
// for which [Trim.OwnerKeeps] is true.
func (t Trim) Excess(spared Spared) (excess int64, dependsOnAge bool) {
	count := t.Count - spared.Count
	excess = min(t.Limits.Excess(count), int64(t.MaxRemoval-len(t.Outdated)))

	// When the last excess item is removed, it is the oldest of count-excess+1 items.
	const anyAge, youngest = math.MaxInt64, 0
	owners := t.overriding()
	for excess > 0 && owners.Keep(count-excess+1, anyAge) {
		excess--
	}
	return excess, excess > 0 && owners.Keep(count-excess+1, youngest)
}

// OwnerKeeps reports whether a remembered limit keeps an item that was created at createdAt. older is the number of
// items between spared.Through and this item, all of which are assumed to have been removed (RET-5.2).
func (t Trim) OwnerKeeps(spared Spared, older, createdAt int64) bool {
	return t.overriding().Keep(t.Count-spared.Count-older, t.Now-createdAt)
}

// Removal describes what a [Trim] has decided to remove.
type Removal struct {
	Items        []int64       // the items to remove, ascending
	Leases       []inbox.Lease // the leases on Items
	Spared       []int64       // items over the count limit that are kept, ascending (RET-6)
	SparedLeases []inbox.Lease // the leases on Spared
	Through      int64         // the last item that the count limit removes or spares; 0 for none
	Capped       bool          // the limit for one publish was reached, so more may be due
}

// Choose decides what to remove. oldest lists the items over the count limit, in ascending order. Every reader's
// position must be past them, and none may be in t.Outdated. leases holds the leases on the items in oldest and in
// t.Outdated.
func (t Trim) Choose(oldest []int64, leases []inbox.Lease, readers []inbox.QueueReader) Removal {
	removed, spared := SplitOldest(oldest, leases, readers, t.Sparing(), t.Now)
	decided := len(removed) + len(spared)

	r := Removal{
		Items:        slices.Concat(t.Outdated, removed),
		Spared:       spared,
		SparedLeases: leasesOn(spared, leases),
		Capped:       len(t.Outdated)+decided >= t.MaxRemoval,
	}
	slices.Sort(r.Items)
	r.Leases = leasesOn(r.Items, leases)
	if decided > 0 {
		r.Through = oldest[decided-1]
	}
	return r
}

// leasesOn returns those of the leases that are on the items, which must be ascending.
func leasesOn(items []int64, leases []inbox.Lease) (found []inbox.Lease) {
	for _, l := range leases {
		if _, ok := slices.BinarySearch(items, l.Item); ok {
			found = append(found, l)
		}
	}
	return found
}

// Warning describes removals that no pull will report and that may surprise the user (RET-6.2).
type Warning struct {
	Unsubscribed bool    // the default limit removes items from a queue without a subscription
	DeadLetters  []int64 // dead letters that the count limit removes, ascending
}

// Warning returns what the publisher must report about a removal. The result is empty if only outdated items are
// removed. It is also empty if [Trim.Sparing] is false, because the user then chose the limit deliberately.
func (t Trim) Warning(r Removal, readers []inbox.QueueReader) (w Warning) {
	onlyOutdated := len(r.Items) == len(t.Outdated)
	if onlyOutdated || !t.Sparing() {
		return w
	}
	w.Unsubscribed = len(readers) == 0 && t.Limits.ByDefault && len(t.Remembered) == 0
	for _, lease := range r.Leases {
		if lease.Parked && !t.IsOutdated(lease.Item) {
			w.DeadLetters = append(w.DeadLetters, lease.Item)
		}
	}
	w.DeadLetters = slices.Compact(w.DeadLetters)
	return w
}
