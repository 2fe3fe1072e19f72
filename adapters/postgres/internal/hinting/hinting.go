// Package hinting decides how often a process tells waiters of its commits (PG-11.5). A hint costs a statement, which
// is wasted if nobody waits, and slows down a process that writes without pause.
package hinting

import "time"

const (
	// freeLevels is the number of wasted hints that cause no pause, since a worker misses some while it starts a job.
	freeLevels = 2
	// maxLevel is the first level whose pause is MaxPause.
	maxLevel = freeLevels + 10
	// MaxPause is longer than the interval at which consumers poll. Such rare hints only find out whether hints have
	// become useful again.
	MaxPause = time.Second
)

// Result is what has become of a hint.
type Result struct {
	WokeWaiter bool
	IsWriting  bool // the process had begun its next write before the hint was answered
}

// Level counts the recent hints of a topic that were wasted.
type Level int

// After returns the level after one more hint.
func (l Level) After(r Result) Level {
	if r.WokeWaiter && !r.IsWriting {
		return l / 2
	}
	return min(l+1, maxLevel)
}

// Pause returns the shortest time from one hint to the next.
func (l Level) Pause() time.Duration {
	if l <= freeLevels {
		return 0
	}
	return min(time.Millisecond<<(l-freeLevels), MaxPause)
}
