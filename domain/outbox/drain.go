package outbox

import "time"

// DrainingLease returns the duration of a renewed lease while the worker is draining. The left argument is the
// remaining drain time, which is negative once the drain has ended. A supervisor may kill the worker when the drain
// ends, so the lease covers only the rest of the drain plus the time needed to store the outcome. It always extends
// past the next renewal, however, which is due after 30% of LeaseTTL (OUT-10.5).
func DrainingLease(c Config, left time.Duration) time.Duration {
	left = min(left, c.LeaseTTL) // the sum below must not overflow
	return min(c.LeaseTTL, max(left+c.BookkeepingTimeout, c.LeaseTTL*2/5))
}
