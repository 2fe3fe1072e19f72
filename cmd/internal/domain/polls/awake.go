package polls

import "slices"

// patience is how many seconds the machine stays awake without evidence that something goes on: for checks
// that no poll has seen running, and for a turn without a hook, which the user may have interrupted.
const patience = 15 * 60

// Awaited is what the open sessions wait for. Its times are Unix seconds.
type Awaited struct {
	Commits   []AwaitedCommit
	LastHooks []int64 // of each session that is in a turn, and so may be about to push
	WakeUps   []int64 // when mail that is held back will wake a session
}

// AwaitedCommit is a commit that a session has pushed, or has asked about with tundish ci.
type AwaitedCommit struct {
	Commit string
	Since  int64   // the time of the push or of the request
	Branch Summary // of the last poll
}

// KeepsAwake reports whether the machine must not go to sleep now. Nothing is awaited for more than limit
// seconds (WATCH-16.1).
func (a Awaited) KeepsAwake(now, limit int64) bool {
	isWithin := func(at, seconds int64) bool { return max(now-at, at-now) < min(seconds, limit) }
	awaitsChecks := func(c AwaitedCommit) bool {
		if c.Branch.IsRunning() {
			return isWithin(c.Since, limit)
		}
		return !c.Branch.IsFinalFor(c.Commit, c.Since) && isWithin(c.Since, patience)
	}
	return slices.ContainsFunc(a.Commits, awaitsChecks) ||
		slices.ContainsFunc(a.LastHooks, func(at int64) bool { return isWithin(at, patience) }) ||
		slices.ContainsFunc(a.WakeUps, func(at int64) bool { return isWithin(at, limit) })
}
