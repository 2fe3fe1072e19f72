package outbox

import "time"

// DrainingLease returns how long a renewal makes a lease last if the worker's drain ends after left,
// which is negative once it has ended. A supervisor may kill the worker then, so the lease covers only the
// drain and the storing of the outcome. But it always outlasts the next renewal, which follows after 30% of
// LeaseTTL (OUT-10.5).
func DrainingLease(c Config, left time.Duration) time.Duration {
	left = min(left, c.LeaseTTL) // the sum below must not overflow
	return min(c.LeaseTTL, max(left+c.BookkeepingTimeout, c.LeaseTTL*2/5))
}
