package outbox

import "time"

// Lease is a worker's exclusive right to work on a lane. The worker with the current token may
// write even after Until, as long as no other worker has taken the lane.
type Lease struct {
	Token    string // random, never used twice
	Owner    string // name of the worker, for display
	Acquired time.Time
	Until    time.Time
	Length   time.Duration // the time from a renewal to Until; other workers derive TakeoverDelay from it
	Renewals int64
	EntryID  string // id of the entry being sent or verified
}

// Expired reports whether the lease has expired according to the wall clock. A lease also counts as expired if its
// Until is more than its Length in the future. In that case the clock has been set back, and a dead worker must not
// keep its lane until the clock catches up. Expiry alone does not free a lane; see [Config.Observe].
func (l Lease) Expired(now time.Time) bool {
	return !now.Before(l.Until) || l.Until.Sub(now) > l.Length
}

// Observation records the state of another worker's lease as it was last seen.
type Observation struct {
	Token    string
	Renewals int64
	Since    time.Duration // when this state was first seen, on the observer's monotonic clock
}

// TakeoverDelay returns how long a lease must stay unchanged before another worker may take its lane. A live owner
// renews within a third of the lease's length. The length is read from the lease itself, because its owner may have a
// different LeaseTTL. The local LeaseTTL is used only as a fallback.
func (c Config) TakeoverDelay(l Lease) time.Duration {
	if l.Length <= 0 {
		return c.LeaseTTL / 3
	}
	return l.Length / 3
}

// Observe updates the observation of another worker's lease and reports whether the lane may be taken over, which
// requires that the lease has expired and has not changed for TakeoverDelay. elapsed is the time on the observer's
// monotonic clock. As a result, neither a clock jump nor a suspended machine can give a lane to two workers (OUT-5).
func (c Config) Observe(before Observation, l Lease, now time.Time, elapsed time.Duration) (after Observation, free bool) {
	if before.Token != l.Token || before.Renewals != l.Renewals {
		before = Observation{Token: l.Token, Renewals: l.Renewals, Since: elapsed}
	}
	return before, l.Expired(now) && elapsed-before.Since >= c.TakeoverDelay(l)
}
