package polls

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// maxStillSeconds is how long a machine may show no progress before it counts as stuck (SEE-4.10).
const maxStillSeconds = 4 * 3600

// IsRunning reports whether a check of the head is running, or is expected to start.
func (s Summary) IsRunning() bool {
	return s.Checks == string(verdict.Pending) || len(s.Verdict.Running) > 0
}

// StillSince returns when the branch last made progress. While checks run, a review is no progress of theirs.
func (s Summary) StillSince() int64 {
	if s.IsRunning() && !s.Open.Queued {
		return max(s.Since, s.ProgressAt)
	}
	return max(s.Since, s.ProgressAt, s.Open.Since)
}

// withProgress sets ProgressAt and IsStuck. last is the summary before s. Only a poll can find a machine stuck,
// and not the clock, because a laptop that has slept knows nothing yet.
func (s Summary) withProgress(last Summary, now int64) Summary {
	s.ProgressAt = now
	if s.Head == last.Head && slices.Equal(s.Verdict.Running, last.Verdict.Running) {
		s.ProgressAt = min(cmp.Or(last.ProgressAt, s.Since), now) // the clock may have gone back
	}
	awaitsMachine := s.IsRunning() || s.Open.Queued || s.Open.AutoMerge || s.Open.Untested
	s.IsStuck = awaitsMachine && now-s.StillSince() >= maxStillSeconds
	return s
}
