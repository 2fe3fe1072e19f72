package inbox

// clockSlack is the tolerance for differences between clocks, in seconds. A stored time that is
// further in the future than this allows is taken to come from a wrong clock (STO-7).
const clockSlack = 60

// LeaseExpiry defines which leases have expired, as two bounds that a store can use in a query. A lease has expired if
// its Until has been reached. It also counts as expired if its Granted is too far in the future, which means that the
// clock was wrong when it was granted (STO-7).
type LeaseExpiry struct {
	UntilAtMost  int64 // expired if Until ≤ this
	GrantedAfter int64 // expired if Granted > this
}

// LeaseExpiryAt returns the bounds that select the leases that have expired at now. A lease whose Until equals now has
// expired (PULL-6).
func LeaseExpiryAt(now int64) LeaseExpiry {
	return LeaseExpiry{UntilAtMost: now, GrantedAfter: now + clockSlack}
}

// Ended reports whether a lease has expired.
func (e LeaseExpiry) Ended(l Lease) bool {
	return l.Until <= e.UntilAtMost || l.Granted > e.GrantedAfter
}

// Live reports whether the lease is in effect at now, so that no pull delivers its item (PULL-6).
func (l Lease) Live(now int64) bool {
	return !l.Parked && !LeaseExpiryAt(now).Ended(l)
}

// Held reports whether the lease is live at now and has an owner. During the delay after a nack, a
// lease is live but has no owner (ACK-3).
func (l Lease) Held(now int64) bool { return l.Owner != "" && l.Live(now) }

// HeldBy returns the items that subscriber holds a lease on at now, up to and including the id through. leases must be
// sorted by item (ACK-3).
func HeldBy(leases []Lease, subscriber string, through, now int64) []int64 {
	var items []int64
	for _, l := range leases {
		if l.Item <= through && l.Owner == subscriber && l.Held(now) {
			items = append(items, l.Item)
		}
	}
	return items
}

// Grant returns the lease that a pull at now gives to owner. attempts is the number of earlier
// leases on the item (PULL-5).
func Grant(rules Rules, subscription, owner string, item, attempts, now int64) Lease {
	return Lease{
		Subscription: subscription, Item: item, Owner: owner,
		Granted: now, Until: now + rules.Lease, Attempts: attempts + 1,
	}
}

// Due reports whether a binding is due at now, given its due time nextAt and its interval every (PULL-10). The binding
// also counts as due if nextAt is further in the future than the interval plus one minute, because such a time must
// have been stored while the clock was wrong (STO-7).
func Due(nextAt, every, now int64) bool {
	return nextAt <= now || nextAt > now+every+clockSlack
}

// Retryable reports whether a pull at now can lease the item again: the lease has expired, the item is not parked, and
// attempts remain (PULL-1, PULL-6).
func (l Lease) Retryable(rules Rules, now int64) bool {
	return !l.Parked && LeaseExpiryAt(now).Ended(l) && l.Attempts < rules.MaxAttempts
}
