package inbox

import "slices"

// NewSubscription returns the initial state of a subscription that was just created or moved to another queue. newest
// is the id of the newest item in its queue (SUB-3, SUB-4).
func NewSubscription(name string, rules Rules, newest int64) Subscription {
	return Subscription{Name: name, Rules: rules, Scan: startPosition(rules, newest)}
}

// NewBinding returns a new binding to sub. If sub uses [All], the binding's position is determined by Rules.Start. If
// it uses [One], the binding takes the subscription's shared position, Scan. newest is the newest id in the queue
// (SUB-4, SUB-5).
func NewBinding(sub Subscription, subscriber string, newest int64) Binding {
	b := Binding{Subscription: sub.Name, Subscriber: subscriber, Position: sub.Scan}
	if sub.Rules.Share == All {
		b.Position = startPosition(sub.Rules, newest)
	}
	return b
}

func startPosition(rules Rules, newest int64) int64 {
	if rules.Start == StartNew {
		return newest
	}
	return 0
}

// Replacement holds a subscription and its bindings after a change of rules.
type Replacement struct {
	Subscription Subscription
	Bindings     []Binding
	Moved        bool // moved to another queue; acks, leases and shown marks must also be deleted (SUB-3)
	// Unlease reports that the subscription's open leases must be deleted, because its Share setting changed from [One]
	// to [All]. Each leased item must then get a [Shown] mark for the lease's owner, if that owner is still subscribed
	// (SUB-2, PULL-5).
	Unlease bool
}

// Replace returns sub and its bindings after a change to new rules. Before calling it, the caller
// must park the items that have used up their attempts under the old rules (PULL-6).
func Replace(sub Subscription, bindings []Binding, rules Rules, newest int64) Replacement {
	if rules.Queue != sub.Rules.Queue {
		return move(sub, bindings, rules, newest)
	}
	r := Replacement{Subscription: sub, Bindings: slices.Clone(bindings)}
	r.Subscription.Rules, r.Subscription.Broken = rules, ""
	if rules == sub.Rules && sub.Broken == "" {
		return r
	}

	r.Subscription.LastError = ""
	for i := range r.Bindings {
		r.Bindings[i].LastError, r.Bindings[i].Judged = "", Span{}
	}
	switch was := sub.Rules.Share; {
	case was == One && rules.Share == All:
		r.Unlease = true
		for i := range r.Bindings {
			r.Bindings[i].Position = max(r.Bindings[i].Position, sub.Scan)
		}
	case was == All && rules.Share == One:
		r.Subscription.Scan = lowestPosition(bindings, sub.Scan) // without bindings, the scan stays (SUB-4, SUB-5)
	}
	return r
}

// move returns sub and its bindings after a move to another queue. All positions are reset.
func move(sub Subscription, bindings []Binding, rules Rules, newest int64) Replacement {
	r := Replacement{Subscription: NewSubscription(sub.Name, rules, newest), Moved: true}
	r.Subscription.Paused = sub.Paused
	for _, b := range bindings {
		r.Bindings = append(r.Bindings, NewBinding(r.Subscription, b.Subscriber, newest))
	}
	return r
}

// lowestPosition returns the lowest position of the bindings, or fallback if there are none.
func lowestPosition(bindings []Binding, fallback int64) int64 {
	if len(bindings) == 0 {
		return fallback
	}
	low := bindings[0].Position
	for _, b := range bindings[1:] {
		low = min(low, b.Position)
	}
	return low
}
