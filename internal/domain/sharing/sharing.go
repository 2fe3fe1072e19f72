// Package sharing decides whether a writer that waits for a server's lock asks the holder to commit for it (PG-6.22).
// That saves a sync, but handing the request over costs the server more than a fast disk's sync does.
package sharing

import "time"

const (
	// slowCommit is the time from which saving a single commit pays.
	slowCommit = 2 * time.Millisecond

	// longCall is the time from which so many writers wait that sharing pays on any disk.
	longCall = 20 * time.Millisecond

	// A History stays between zero and twice this, which limits how long it takes to follow a change.
	turningPoint = 16
)

// Call is what the server has measured of one write.
type Call struct {
	Total  time.Duration // including the wait for the lock
	Commit time.Duration // zero if the call has synced nothing itself, or could not measure that
}

// History counts how many more of a writer's recent calls were quick than slow. Unlike an average, it is not swayed
// by one stall. The zero value assumes a slow server, where the wrong choice costs much more than on a fast one.
type History int32

// After returns the history after one more call.
func (h History) After(call Call) History {
	switch {
	case call.Total >= longCall || call.Commit >= slowCommit:
		return max(h-1, 0)
	case call.Commit > 0:
		return min(h+1, 2*turningPoint)
	}
	return h
}

// Shares reports whether the writer's next call takes part in shared commits.
func (h History) Shares() bool { return h <= turningPoint }
