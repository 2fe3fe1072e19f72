package hinting

import "time"

// A caller that needs the only idle connection while a hint is using it must wait for a round trip. So where such
// callers are likely, a hint yields: it leaves the connection unused for a moment, and lets them go first (PG-11.8).

const (
	// YieldingHints is the number of hints that yield after one has delayed a caller.
	YieldingHints = 16
	// callerGap is how long a connection must be idle before its next caller no longer counts as imminent.
	callerGap = time.Millisecond
	// A hint yields for at most yieldTrips round trips, or for shortestYieldLimit if that is longer.
	yieldTrips         = 8
	shortestYieldLimit = 25 * time.Millisecond
	// longestYieldLimit is the interval at which consumers poll anyway.
	longestYieldLimit = 200 * time.Millisecond
)

// YieldUntil returns when a yielding hint may take a connection. roundTrip is the time of the connection's round trips.
func YieldUntil(queuedAt, idleSince time.Time, roundTrip time.Duration) time.Time {
	limit := queuedAt.Add(min(max(yieldTrips*roundTrip, shortestYieldLimit), longestYieldLimit))
	if unused := idleSince.Add(callerGap); unused.Before(limit) {
		return unused
	}
	return limit
}
