package jobs

import "time"

// Rest returns how long a consumer pauses after it runs out of items in a subscription that it shares with other
// consumers. trip is how long that check took. During the pause, the other consumers serve the queue, and items
// accumulate for this consumer's next turn. Without the pause, all consumers would race for each item (PG-6.11).
func Rest(trip time.Duration) time.Duration {
	return min(max(4*trip, 25*time.Millisecond), 200*time.Millisecond)
}

// NextRenewal returns how long a consumer waits before renewing its leases, given how long its last turn took. A
// consumer renews its leases four times per lease duration, but always pauses in between, so that other writers can
// acquire the lock even on a slow database.
func NextRenewal(lease, took time.Duration) time.Duration {
	return max(lease/4-took, lease/16)
}

// IdleBeforeAwait is how long a consumer must be idle before it requests a wake-up. The request costs an SQL statement,
// which would be wasted on a busy consumer (PG-11.5).
const IdleBeforeAwait = 2 * time.Millisecond

// TrustsWakeup reports whether a consumer that was woken after waiting this long should acquire the write lock without
// polling first. A short wait means that the service is busy and another replica has probably taken the item, so the
// consumer polls first and does not cut its pause short (PG-11.5).
func TrustsWakeup(waited time.Duration) bool { return waited >= 30*time.Millisecond }

// lookInterval is the longest that a consumer waits before it looks for the messages of transactions.
const lookInterval = 10 * time.Millisecond

// RestAfterRelease returns how long a subscription's only consumer pauses after a turn that released the given number
// of messages and found no more items. A single message may be one step in a chain, which a pause would slow down.
// Several messages suggest a steady stream, and taking a turn for every few of them would slow down their publishers
// (PG-6.12).
func RestAfterRelease(messages int) time.Duration {
	if messages < 2 {
		return 0
	}
	return lookInterval
}

// NextLook returns how long a consumer waits before it polls again for a message that was published in a caller's
// transaction. age is the time since the publish. Polling is necessary because nothing reports that transaction's
// commit. ok is false once the consumer should fall back to regular polling (LIB-4.3).
func NextLook(age time.Duration) (pause time.Duration, ok bool) {
	return min(max(age/2, time.Millisecond), lookInterval), age < time.Second
}
