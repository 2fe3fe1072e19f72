package jobs

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

const (
	// SleepCheckInterval is how often a consumer with running jobs compares its clocks.
	SleepCheckInterval = time.Second
	// PauseAfterSleep is how long a consumer stops taking items after its machine has slept.
	PauseAfterSleep = 3 * SleepCheckInterval
)

// HasSlept reports whether a machine has slept during an interval measured by both of its clocks. The monotonic clock,
// which drives timers, stops during sleep.
func HasSlept(byWallClock, byMonotonicClock time.Duration) bool {
	return byWallClock-byMonotonicClock > time.Second
}

// TimeToRenew returns how long a process may keep trying to renew a lease that expired while the process was suspended.
// left is the time that remained on the lease when it was stored.
func TimeToRenew(left time.Duration) time.Duration { return min(left/2, 5*time.Second) }

// Revived returns the lease to use for an item whose handler was never told to stop. If the stored lease is the
// worker's own and has merely expired, it is reinstated for length seconds. Otherwise it is returned unchanged
// (LIB-3.2).
func Revived(stored, own inbox.Lease, length, now int64) inbox.Lease {
	if stored.Continues(own) && !stored.Parked && !stored.Live(now) {
		stored.Granted, stored.Until = min(stored.Granted, now), now+length
	}
	return stored
}
