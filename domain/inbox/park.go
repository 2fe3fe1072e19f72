package inbox

// A parked item is a dead letter of a share-one subscription: no pull delivers it until it is
// unparked.

// IsParked reports whether the lease's item is a dead letter at now, which no pull delivers. This is the case if the
// lease is stored as parked, or if it has expired and was the last attempt that the rules allow (PULL-6).
func (l Lease) IsParked(rules Rules, now int64) bool {
	ended, attempts := ParkLimits(rules, now)
	exhausted := rules.Share == One && ended.Ended(l) && l.Attempts >= attempts
	return l.Parked || exhausted
}

// ParkLimits expresses the rule of [Lease.IsParked] as bounds that a store can use in a query. Under share one, an item
// is parked if its lease has expired and its attempt count is at least attempts (PULL-6).
func ParkLimits(rules Rules, now int64) (ended LeaseExpiry, attempts int64) {
	return LeaseExpiryAt(now), rules.MaxAttempts
}
