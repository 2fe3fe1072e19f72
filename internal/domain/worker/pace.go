package worker

import "time"

// Rest returns how long a consumer pauses after it has found no more items in a subscription that others
// read too. trip is how long that took. Meanwhile their turns serve the queue, and items gather for its
// next one. Without the pause, all consumers would race for each item (PG-6.11).
func Rest(trip time.Duration) time.Duration {
	return min(max(4*trip, 25*time.Millisecond), 200*time.Millisecond)
}

// NextLook returns when a consumer looks again for a message that its process has published in a
// transaction, age ago. Nothing reports that transaction's commit. ok is false once the usual polls must
// do (LIB-4.3).
func NextLook(age time.Duration) (pause time.Duration, ok bool) {
	return min(max(age/2, time.Millisecond), 10*time.Millisecond), age < time.Second
}
