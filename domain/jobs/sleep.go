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

// TimeToRenew returns how long a process may try to renew a lease after it was suspended past that lease's expiry. left
// is the time that remained on the lease when it was stored.
func TimeToRenew(left time.Duration) time.Duration { return min(left/2, 5*time.Second) }

// Revived returns the stored lease of an item whose handler has never been told to stop. If that is the worker's own
// lease and has merely expired, it is reinstated for length seconds (LIB-3.2).
func Revived(stored, own inbox.Lease, length, now int64) inbox.Lease {
	if stored.Continues(own) && !stored.Parked && !stored.Live(now) {
		stored.Granted, stored.Until = min(stored.Granted, now), now+length
	}
	return stored
}
