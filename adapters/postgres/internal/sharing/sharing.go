// Package sharing decides whether a writer that waits for a server's lock asks the holder to commit for it (PG-6.22).
// That saves a sync, but handing the request over costs the server more than a fast disk's sync does.
package sharing

import "time"

const (
	// slowCommit is the time from which saving a single commit pays.
	slowCommit = 2 * time.Millisecond

	// longCall is the time from which so many writers wait that sharing pays on any disk.
	longCall = 5 * time.Millisecond

	// A History stays between zero and allQuick, which limits how long it takes to follow a change.
	turningPoint = 16
	allQuick     = 2 * turningPoint
)

// Call is what was measured of one write.
type Call struct {
	RoundTrip time.Duration // on the client, so it includes the other two
	Total     time.Duration // on the server, including the wait for the lock
	Commit    time.Duration // zero if the call has synced nothing itself, or has not timed that
}

// History counts how many more of a writer's recent calls were quick than slow. Unlike an average, it is not swayed
// by one stall. The zero value assumes a slow server, where the wrong choice costs much more than on a fast one.
type History int32

// After returns the history after one more call.
func (h History) After(call Call) History {
	highest := History(allQuick)
	if mayHideSlowCommit := call.RoundTrip >= slowCommit; mayHideSlowCommit {
		highest--
	}
	switch {
	case call.Total >= longCall || call.Commit >= slowCommit:
		return max(h-1, 0)
	case call.Commit > 0:
		return min(h+1, highest)
	}
	return min(h, highest)
}

// Shares reports whether the writer's next call takes part in shared commits.
func (h History) Shares() bool { return h <= turningPoint }

// TimesCommits reports whether the server should time the writer's next commit. That costs about a twentieth of a
// quick call, and is needless while whole round trips take less time than a slow commit.
func (h History) TimesCommits() bool { return h < allQuick }
