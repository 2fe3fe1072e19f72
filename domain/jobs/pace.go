package jobs

import "time"

// Rest returns how long a consumer pauses after it has found no more items in a subscription that others
// read too. trip is how long that took. Meanwhile their turns serve the queue, and items gather for its
// next one. Without the pause, all consumers would race for each item (PG-6.11).
func Rest(trip time.Duration) time.Duration {
	return min(max(4*trip, 25*time.Millisecond), 200*time.Millisecond)
}

// NextRenewal returns how long a consumer waits to renew its leases, after a turn that took the given time. It
// renews them four times in a lease, but always pauses, so that other writers get the lock of a slow database.
func NextRenewal(lease, took time.Duration) time.Duration {
	return max(lease/4-took, lease/16)
}

// IdleBeforeAwait is how long a consumer must have nothing to take before it asks for a wake-up. Asking costs a
// statement, which a busy consumer would waste (PG-11.5).
const IdleBeforeAwait = 2 * time.Millisecond

// lookInterval is the longest that a consumer waits before it looks for the messages of transactions.
const lookInterval = 10 * time.Millisecond

// RestAfterRelease returns how long a lone consumer pauses after a turn that has released this many messages,
// and has found no more items. One message may be a step of a chain, which a pause would slow down. Several
// are part of a stream, and a turn for every few of those would take the time from their publishers (PG-6.12).
func RestAfterRelease(messages int) time.Duration {
	if messages < 2 {
		return 0
	}
	return lookInterval
}

// NextLook returns when a consumer looks again for a message that was published in a caller's
// transaction, age ago. Nothing reports that transaction's commit. ok is false once the usual polls must
// do (LIB-4.3).
func NextLook(age time.Duration) (pause time.Duration, ok bool) {
	return min(max(age/2, time.Millisecond), lookInterval), age < time.Second
}
