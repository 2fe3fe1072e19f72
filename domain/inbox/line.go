package inbox

// This file has the rules of order by key (KEY-1).
//
// A line consists of the jobs with one key that a subscription has reached and not finished. Each of them has a
// lease. Those that do not wait hold the line: they are due, running, postponed or parked. A line has one holder,
// unless several of its jobs had begun before the rule did.
//
// The triggers of both SQL stores repeat [NextInLine], and PostgreSQL's tundish_take_turn repeats [LineGate].

// NoEnd is the Until value in the lease of a job that is waiting for its key: the last second of the year 9999. The
// value is stored in databases, so it must not change.
const NoEnd = 253402300799

// LineStep is roughly the maximum number of jobs that one transaction adds to or removes from lines (see
// [FirstInLine]). The limit ensures that the transaction holds the write lock only briefly.
const LineStep = 1000

// WaitingLease returns the lease of a job whose key is held by another job. It never expires, so no pull delivers the
// job.
func WaitingLease(subscription string, item int64) Lease {
	return Lease{Subscription: subscription, Item: item, Until: NoEnd}
}

// FreedLease returns the lease of a job that is no longer waiting and has been due since the given Unix time. Its Until
// is earlier than its Granted, which distinguishes it from the lease of a retry.
func FreedLease(subscription string, item, since int64) Lease {
	since = max(since, 1)
	return Lease{Subscription: subscription, Item: item, Granted: since, Until: since - 1}
}

// IsWaiting reports whether a lease comes from [WaitingLease].
func IsWaiting(l Lease) bool { return l.Until == NoEnd }

// HasBegun reports whether a lease's job has ever been delivered. This is true unless the lease comes from
// [WaitingLease] or [FreedLease].
func HasBegun(l Lease) bool {
	return !IsWaiting(l) && l != FreedLease(l.Subscription, l.Item, l.Granted)
}

// NotWaiting returns bounds that make a query for expired leases select every lease that is not waiting.
func NotWaiting() *LeaseExpiry {
	return &LeaseExpiry{UntilAtMost: NoEnd - 1, GrantedAfter: NoEnd}
}

// FirstInLine returns the lease of the job that the rest of a line is waiting for. This is the first job that is not
// itself waiting, or simply the first job if all of them are. line must be sorted and non-empty.
//
// A line consists of the jobs with the same key that a subscription has reached but not finished.
func FirstInLine(line []Lease) Lease {
	for _, l := range line {
		if !IsWaiting(l) {
			return l
		}
	}
	return line[0]
}

// NextInLine returns the new lease of the job that can proceed when another job leaves their line. left is the lease of
// the job that left, and rest is the remainder of the line, in ascending order. The freed job is treated as having been
// due since its predecessor started, which lets busy keys take turns and means that stores need no clock.
func NextInLine(left Lease, rest []Lease) (freed Lease, ok bool) {
	if len(rest) == 0 || !IsWaiting(FirstInLine(rest)) {
		return freed, false
	}
	return FreedLease(left.Subscription, rest[0].Item, left.Granted), true
}

// KeyedItem is an item together with the stored facts about its key.
type KeyedItem struct {
	Item   int64
	Key    *string // nil for none
	Holder int64   // the [FirstInLine] job in the key's line; 0 if the key has no line
}

// LineGate decides which of the jobs reached by one transaction must wait for their keys. The zero value is ready to
// use.
type LineGate struct{ seen map[string]bool }

// MustWait reports whether a job's key is held by a stored job, or by a job passed to an earlier call. Pass the jobs in
// ascending order, omitting those that the subscription skips.
func (g *LineGate) MustWait(job KeyedItem) bool {
	if job.Key == nil {
		return false
	}
	if job.Holder != 0 || g.seen[*job.Key] {
		return true
	}
	if g.seen == nil {
		g.seen = map[string]bool{}
	}
	g.seen[*job.Key] = true
	return false
}

// JoinLines returns the leases that change when order by key is turned on and existing jobs are placed in lines. jobs
// must be in ascending order, and leases maps each item to its lease. Only jobs that have not started can be made to
// wait (KEY-3.1).
func JoinLines(jobs []KeyedItem, leases map[int64]Lease) (changed []Lease) {
	var gate LineGate
	for _, job := range jobs {
		if l := leases[job.Item]; gate.MustWait(job) && !HasBegun(l) {
			changed = append(changed, WaitingLease(l.Subscription, l.Item))
		}
	}
	return changed
}
