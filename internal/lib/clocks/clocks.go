// Package clocks tells the real clock from that of testing/synctest.
package clocks

import "time"

// IsSimulated reports whether this goroutine runs under testing/synctest, whose times have no monotonic
// reading for Round to remove. That clock stands still while any goroutine waits for the kernel.
func IsSimulated() bool {
	now := time.Now()
	return now == now.Round(0) //nolint:staticcheck // Equal would ignore the difference
}
