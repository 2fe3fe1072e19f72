package inbox

import "slices"

// Retention limits how many items a queue keeps, and for how long (CFG-2). A zero field means no limit.
type Retention struct {
	MaxItems int64 // number of items
	MaxAge   int64 // seconds
}

// DefaultRetention returns the limits for queues that the configuration does not list.
func DefaultRetention() Retention { return Retention{MaxItems: 10000} }

// MaxRemoval is the maximum number of items that one publish removes (RET-4).
const MaxRemoval = 1000

// Removal returns how many old items a publish may remove, given how many new items it stored. The result exceeds
// stored, up to a maximum of [MaxRemoval], so that a queue that is over its limit shrinks. It is still small enough
// that other writers do not wait long (RET-4).
func Removal(stored int) int {
	const more = 250
	return min(stored+more, MaxRemoval)
}

// QueueReader is a subscription to a queue, with the facts that retention needs.
type QueueReader struct {
	Subscription Subscription
	Bindings     []Binding
	LowestOpen   int64 // lowest item with a lease that was neither acked nor parked; 0 for none
}

// AgedBefore returns the age cutoff at now, as a Unix time: items created before it are too old. ok is false if there
// is no age limit (RET-2). An item of exactly the maximum age is kept.
func (r Retention) AgedBefore(now int64) (before int64, ok bool) {
	return now - r.MaxAge, r.MaxAge > 0
}

// Excess returns the number of items by which count exceeds the limit (RET-1).
func (r Retention) Excess(count int64) int64 {
	if r.MaxItems == 0 {
		return 0
	}
	return max(0, count-r.MaxItems)
}

// Hold returns the retention floor, which is the highest id that the MaxItems limit may remove. The floor is never
// higher than top or than any subscriber's position. It is also below every open lease in each share-one subscription
// that has subscribers (RET-1).
//
// A subscription without subscribers does not lower the floor (RET-3), and neither does a closed
// session (SES-8). If a subscription's rules cannot be read, the conditions of both share all and
// share one apply to it.
//
// The PostgreSQL function tundish_trim_queue duplicates this rule, so change both together.
func Hold(readers []QueueReader, top int64) int64 {
	for _, r := range readers {
		r.Bindings = slices.DeleteFunc(slices.Clone(r.Bindings), func(b Binding) bool { return b.NextAt == Suspended })
		if len(r.Bindings) == 0 {
			continue
		}

		// Broken rules have neither share, so both of the following limits apply to them.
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
	Subscriber   string // empty under share one, where the loss is counted for the subscription
	Item         int64
	Certain      bool // the item had an open lease, so it counts without running the filter
}

// Losses returns the losses that a queue's readers would incur if the items in removed were deleted. removed must be in
// ascending order. acks and leases hold the acks and leases on those items.
//
// The PostgreSQL function tundish_trim_queue duplicates the case of share one without acks and leases, so change both
// together.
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
				neverDelivered := !leased && id > r.Subscription.Scan
				if !acked && (open || neverDelivered) {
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

// isUnscanned reports whether the filter has not been run on an item for binding b yet, so that the
// item may still match. Under latest per key, b.Judged is ignored, because that range covers the
// items of only one key.
func (r Rules) isUnscanned(b Binding, id int64) bool {
	return id > b.Position && (r.Select == LatestPerKey || !b.Judged.Has(id))
}

// Drop adds the losses to the Dropped counts of their readers, in place. matches reports whether
// the filter of a subscription matched an item. It must return false if the filter failed, and true
// if there was no time to run it (RET-4).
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

// Advance returns the new value of position after items have been removed. The position moves past any removed items
// that directly follow it, but never past a remaining item (RET-2). removed must be in ascending order. next is the
// first remaining item after the position, or 0 if there is none.
//
// The PostgreSQL function tundish_position_after duplicates this rule, so change both together.
func Advance(position int64, removed []int64, next int64) int64 {
	for _, id := range removed {
		if next != 0 && id > next {
			break
		}
		position = max(position, id)
	}
	return position
}
