// Package walwatch tells a long-running process when an SQLite database may have changed, by watching
// its write-ahead log. It serves the Go library, which can use neither the signal of package monitor nor
// an inotify instance for each database (LIB-2.11, decision 25).
package walwatch

import (
	"context"
	"time"
)

// A commit becomes visible only when the log is synced, some time after the write. So each write is
// reported several times, after pauses that triple between these bounds. Writes during those pauses
// count as one, which limits the cost of a busy database.
const (
	firstReportPause = time.Millisecond
	lastReportPause  = 27 * time.Millisecond
)

// A database is quiet if its log is watched, and has not been written to for quietAfter. Only time can then
// give a worker something to do, and leases, retries and scheduled messages become due at whole seconds.
const (
	pollInterval      = 200 * time.Millisecond
	quietPollInterval = time.Second
	quietAfter        = 500 * time.Millisecond
)

// Run watches the log of the database at path until ctx ends. It calls written soon after any process has
// written to the log, but may miss a commit. It also calls poll five times a second, or at each whole second
// while the database is quiet. Both are called from this goroutine.
//
// Run only polls while there is no log, if path is empty, if the user has no inotify instance left, and
// unless [IsSupported].
func Run(ctx context.Context, path string, written, poll func()) {
	a := newAlarm(path)
	defer a.close()
	a.set()

	writtenAt, isQuiet := time.Now(), false
	nextPoll := time.NewTimer(untilMultipleOf(pollInterval))
	defer nextPoll.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.rung:
			if isQuiet {
				nextPoll.Reset(untilMultipleOf(pollInterval))
			}
			writtenAt, isQuiet = time.Now(), false
			reportRepeatedly(ctx, a, written)
		case <-nextPoll.C:
			interval := pollInterval
			if isQuiet = a.set() && time.Since(writtenAt) >= quietAfter; isQuiet {
				interval = quietPollInterval
			}
			nextPoll.Reset(untilMultipleOf(interval))
			poll()
		}
	}
}

// reportRepeatedly follows a ring of the alarm. It sets that again only after the first pause, because one
// commit consists of many writes.
func reportRepeatedly(ctx context.Context, a *alarm, written func()) {
	for pause := firstReportPause; pause <= lastReportPause; pause *= 3 {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		if pause == firstReportPause {
			a.set()
		}
		written()
	}
}

// untilMultipleOf returns the time until the clock shows a multiple of interval. So all databases of a
// process are polled in one wake-up, which costs more than their queries.
func untilMultipleOf(interval time.Duration) time.Duration {
	return interval - time.Duration(time.Now().Nanosecond())%interval
}
