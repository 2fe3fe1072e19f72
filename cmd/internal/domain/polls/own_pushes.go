package polls

import "slices"

const (
	maxNewPushes     = 10 // how many of the newest pushes can begin to be watched
	maxClearedPushes = 100
)

// OwnPushes is what is stored about the pushes that the user has made to a default branch without an agent (SEE-10.2).
type OwnPushes struct {
	Watched []Landing `json:"watched,omitempty"`
	Cleared []string  `json:"cleared,omitempty"` // the commits that are no longer watched
}

// With adds the pushes that git has logged, the newest first. An agent that has pushed there itself hears of the branch, so its
// commit, which may be empty, ends the watch of all before it.
func (o OwnPushes) With(base string, logged []string, agentCommit string, now int64) OwnPushes {
	o.Watched = slices.Clone(o.Watched)
	if i := slices.Index(logged, agentCommit); i >= 0 {
		o.Watched = slices.DeleteFunc(o.Watched, func(l Landing) bool { return slices.Contains(logged[i:], l.Commit) })
		logged = logged[:i]
	}
	for _, commit := range slices.Backward(logged[:min(len(logged), maxNewPushes)]) {
		isWatched := slices.ContainsFunc(o.Watched, func(l Landing) bool { return l.Commit == commit })
		if !isWatched && !slices.Contains(o.Cleared, commit) {
			o.Watched = append(o.Watched, Landing{Base: base, Commit: commit, At: now, Since: now})
		}
	}
	return o
}

// AfterPoll returns the pushes after one more reading of their base. It reads nothing if none is watched.
func (o OwnPushes) AfterPoll(base History, timing Timing) OwnPushes {
	next := OwnPushes{Cleared: slices.Clone(o.Cleared)}
	for _, push := range o.Watched {
		if after := push.AfterPoll(base, timing); after.IsWatched() {
			next.Watched = append(next.Watched, after)
		} else {
			next.Cleared = append(next.Cleared, push.Commit)
		}
	}
	next.Cleared = next.Cleared[max(0, len(next.Cleared)-maxClearedPushes):]
	return next
}
