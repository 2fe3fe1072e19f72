package inbox

import "slices"

// Retention limits what a queue keeps (CFG-2). 0 means no limit.
type Retention struct {
	MaxItems int64 // items
	MaxAge   int64 // seconds
}

// DefaultRetention is for queues that the configuration does not list.
func DefaultRetention() Retention { return Retention{MaxItems: 10000} }

// MaxRemoval is the largest number of items that one publish removes (RET-4).
const MaxRemoval = 1000

// Removal returns how many items a publish may remove if it has stored some. It is more
// than stored, so that a queue over its limit shrinks, but not so many that others wait
// long (RET-4).
func Removal(stored int) int {
	const more = 250
	return min(stored+more, MaxRemoval)
}

// QueueReader is a subscription of a queue, with the facts that retention needs.
type QueueReader struct {
	Subscription Subscription
	Bindings     []Binding
	LowestOpen   int64 // lowest item with a lease that was neither acked nor parked; 0 for none
}

// AgedBefore returns the time before which items are too old. Ok is false if there is
// no age limit (RET-2). An item of exactly that age stays.
func (r Retention) AgedBefore(now int64) (before int64, ok bool) {
	return now - r.MaxAge, r.MaxAge > 0
}

// Excess returns how many of count items are over the limit (RET-1).
func (r Retention) Excess(count int64) int64 {
	if r.MaxItems == 0 {
		return 0
	}
	return max(0, count-r.MaxItems)
}

// Hold returns the highest id that the count limit may remove: all bound subscribers
// have passed it, and it is below the lowest open lease of share-one subscriptions with
// subscribers (RET-1). A subscription without subscribers holds nothing back (RET-3),
// and neither does a closed session (SES-8).
// If its rules cannot be read, both share all and share one are assumed. If nobody
// holds anything back, Hold returns top.
func Hold(readers []QueueReader, top int64) int64 {
	for _, r := range readers {
		r.Bindings = slices.DeleteFunc(slices.Clone(r.Bindings), func(b Binding) bool { return b.NextAt == Suspended })
		if len(r.Bindings) == 0 {
			continue
		}
		if r.Subscription.Rules.Share != One {
			top = min(top, lowestPosition(r.Bindings, top))
		}
		if r.Subscription.Rules.Share == All {
			continue
		}
		top = min(top, r.Subscription.Scan)
		if r.LowestOpen > 0 {
			top = min(top, r.LowestOpen-1)
		}
	}
	return top
}

// Loss is an item that retention removes before a subscriber has read it. It counts as
// dropped if the subscription's filter matches (RET-2).
type Loss struct {
	Subscription string
	Subscriber   string // empty under share one, where the subscription counts it
	Item         int64
	Certain      bool // it had an open lease, so it counts without the filter
}

// Losses lists the losses of all readers of a queue. Removed must be ascending. Acks
// and leases are those on the removed items.
func Losses(readers []QueueReader, removed []int64, acks []Ack, leases []Lease) []Loss {
	type claim struct {
		subscription string
		item         int64
	}
	owner := make(map[claim]string, len(acks))
	for _, a := range acks {
		owner[claim{a.Subscription, a.Item}] = a.Owner
	}
	lease := make(map[claim]Lease, len(leases))
	for _, l := range leases {
		lease[claim{l.Subscription, l.Item}] = l
	}
	var losses []Loss
	for _, r := range readers {
		name := r.Subscription.Name
		for _, id := range removed {
			who, acked := owner[claim{name, id}]
			if r.Subscription.Rules.Share == One {
				l, leased := lease[claim{name, id}]
				open := leased && !l.Parked
				if !acked && (open || !leased && id > r.Subscription.Scan) {
					losses = append(losses, Loss{Subscription: name, Item: id, Certain: open})
				}
				continue
			}
			for _, b := range r.Bindings {
				if r.Subscription.Rules.isUnscanned(b, id) && (!acked || who != b.Subscriber) {
					losses = append(losses, Loss{Subscription: name, Subscriber: b.Subscriber, Item: id})
				}
			}
		}
	}
	return losses
}

// isUnscanned reports whether a binding has not scanned an item, so that the filter may match
// it. Under latest per key, Judged is about one key only.
func (r Rules) isUnscanned(b Binding, id int64) bool {
	return id > b.Position && (r.Select == LatestPerKey || !b.Judged.Has(id))
}

// Drop adds the losses to the counts of their readers. Matches reports whether the
// filter of a subscription matched an item. It must return false if the filter failed,
// and true if there was no time for it (RET-4).
func Drop(readers []QueueReader, losses []Loss, matches func(subscription string, item int64) bool) {
	type who struct{ subscription, subscriber string }
	dropped := make(map[who]int64)
	for _, l := range losses {
		if l.Certain || matches(l.Subscription, l.Item) {
			dropped[who{l.Subscription, l.Subscriber}]++
		}
	}
	for i := range readers {
		sub := &readers[i].Subscription
		sub.Unreported.Dropped += dropped[who{sub.Name, ""}]
		for j := range readers[i].Bindings {
			b := &readers[i].Bindings[j]
			b.Unreported.Dropped += dropped[who{sub.Name, b.Subscriber}]
		}
	}
}

// Advance returns a position after items were removed. It moves to the last removed
// item before next, which is the first item that is kept after the position (RET-2).
// Removed must be ascending. Next is 0 if no item is kept.
func Advance(position int64, removed []int64, next int64) int64 {
	for _, id := range removed {
		if next != 0 && id > next {
			break
		}
		position = max(position, id)
	}
	return position
}
