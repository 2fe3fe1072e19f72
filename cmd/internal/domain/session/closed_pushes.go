package session

import (
	"cmp"
	"slices"
	"time"
)

const (
	// MaxWatchAfterPush is how long the checks of a closed session's push are watched (WATCH-14).
	MaxWatchAfterPush = 2 * time.Hour

	// lastPollAttempts is how many polls in a row must fail before a push that is older than
	// MaxWatchAfterPush is given up. Several are allowed because the network needs a moment to
	// return after a machine has slept.
	lastPollAttempts = 4
	maxClosedPushes  = 200

	// polledAtStep is how often ClosedPush.PolledAt is renewed, in seconds. Each change writes a file.
	polledAtStep = 60
)

// WatchState says how far the checks of a [ClosedPush] have been watched.
type WatchState string

// The values of WatchState.
const (
	Watching  WatchState = "watching"  // the poller keeps running for it
	Concluded WatchState = "concluded" // its checks have ended, or it was already old when its session was closed
	GivenUp   WatchState = "given up"  // the checks had not ended in time, or could not be read
)

// ClosedPush is the last push of a branch by a session that has been closed since. It is kept
// while its pull request is open and not quiet. Without one, it is kept until its checks are known not
// to have failed; see [ClosedPushes.Recent] for the limits. It is stored as JSON.
type ClosedPush struct {
	Upstream `json:"branch"`
	PushedAt int64      `json:"pushed_at"` // Unix second, by the inbox's clock
	Commit   string     `json:"commit,omitempty"`
	State    WatchState `json:"state"`
	WorkedAt int64      `json:"worked_at,omitempty"` // Unix second at which its agent last worked; 0 if that is not known
	// These describe the last successful poll since the session was closed. PolledAt is 0 before the first.
	PolledAt    int64 `json:"polled_at,omitempty"`
	HasOpenPull bool  `json:"open_pull,omitempty"`
	// MergedAt is set while the merge of its pull request is watched like a push. A session forgets a merged
	// branch, so the push is then kept here even if its session is still open (SEE-10.2).
	MergedAt int64 `json:"merged_at,omitempty"`

	// These tell the user how to resume the session.
	Agent        string `json:"agent"`
	AgentHost    string `json:"agent_host"`
	Folder       string `json:"folder"`
	Conversation string `json:"conversation"`
}

// ClosedPushes has at most one push for each branch, the latest first.
type ClosedPushes []ClosedPush

// With adds the pushes of a session that is being closed, and drops those that are too old or too
// many. An added push that is older than [MaxWatchAfterPush] does not keep the poller running,
// since its checks have usually ended while the session was open. If no poll has seen that, as when
// the machine has slept, the status lists the push. now is a Unix second.
func (pushes ClosedPushes) With(s *Session, now int64) ClosedPushes {
	added := s.asClosed(s.Pushes.Branches)
	for i, push := range added {
		if push.isOverdue(now) {
			added[i].State = Concluded
		}
	}
	all := pushes.add(added, now)
	for i, push := range all {
		gotItsMail := push.Agent == s.Name && (added.has(push.Upstream) || push.Same(s.Upstream))
		if gotItsMail {
			all[i].WorkedAt = max(push.WorkedAt, time.UnixMicro(s.WorkedAt).Unix())
		}
	}
	return all
}

// WithLast is like With, for pushes that were found after their session was closed. They have never
// been polled, so they are watched even if they are older than [MaxWatchAfterPush].
func (pushes ClosedPushes) WithLast(s *Session, last []Push, now int64) ClosedPushes {
	return pushes.add(s.asClosed(last), now)
}

// WithMerge adds a branch of an open session whose pull request has just been merged.
func (pushes ClosedPushes) WithMerge(s *Session, branch Upstream, now int64) ClosedPushes {
	push := Push{Upstream: branch}
	if known := s.Pushes.find(branch); known != nil {
		push = Push{Upstream: known.Upstream, Commit: known.Commit, At: known.At}
	}
	added := s.asClosed([]Push{push})
	for i := range added {
		added[i].MergedAt = now
	}
	return pushes.add(added, now)
}

// asClosed returns those of a session's pushes that must be watched once it is closed.
func (s *Session) asClosed(pushes []Push) (closed ClosedPushes) {
	for _, push := range pushes {
		if push.Closed || s.Headless || !s.Polled() {
			continue
		}
		closed = append(closed, ClosedPush{
			Upstream: push.Upstream, PushedAt: push.At, Commit: push.Commit, State: Watching,
			Agent: s.Name, AgentHost: s.Host, Folder: s.Folder, Conversation: s.Conversation,
		})
	}
	return closed
}

func (pushes ClosedPushes) add(added ClosedPushes, now int64) ClosedPushes {
	all := slices.Concat(added, pushes)
	slices.SortStableFunc(all, func(a, b ClosedPush) int { return cmp.Compare(b.PushedAt, a.PushedAt) })

	var kept ClosedPushes
	for _, push := range all.Recent(now) {
		if len(kept) < maxClosedPushes && !kept.has(push.Upstream) {
			kept = append(kept, push)
		}
	}
	return kept
}

func (pushes ClosedPushes) has(branch Upstream) bool {
	return slices.ContainsFunc(pushes, func(push ClosedPush) bool { return push.Same(branch) })
}

// Recent returns the pushes of the last week, and those whose pull request was seen open within two
// weeks. A push that has not been polled since its session was closed may have an open pull request too,
// so it stays for [RetentionPeriod]. now is a Unix second.
func (pushes ClosedPushes) Recent(now int64) ClosedPushes {
	const week = int64(Week / time.Second)
	return slices.DeleteFunc(slices.Clone(pushes), func(push ClosedPush) bool {
		switch {
		case push.MergedAt != 0 && now-push.MergedAt <= week:
			return false
		case push.HasOpenPull:
			return now-push.PolledAt > 2*week
		case push.PolledAt == 0:
			return now-push.PushedAt > int64(RetentionPeriod/time.Second)
		}
		return now-push.PushedAt > week
	})
}

// AnyWatching reports whether the poller must keep running for one of the pushes.
func (pushes ClosedPushes) AnyWatching() bool {
	return slices.ContainsFunc(pushes, func(push ClosedPush) bool { return push.State == Watching })
}

func (push ClosedPush) isOverdue(now int64) bool {
	return now-max(push.PushedAt, push.MergedAt) >= int64(MaxWatchAfterPush/time.Second)
}

// HasOutlastedWatch reports whether a poll has found checks running when their time was up.
func (push ClosedPush) HasOutlastedWatch() bool {
	return push.State == GivenUp && push.isOverdue(push.PolledAt)
}

// PollResult is what one round of the poller has learned about a branch. The zero value means that
// the round skipped the branch.
type PollResult struct {
	Irrelevant bool // the branch is merged, closed or deleted, or its server is not watched
	Seen       bool // the poll has succeeded
	Finished   bool // no check is running
	Settled    bool // no check is running, and it is too late for another to start
	Red        bool
	OpenPull   bool  // its pull request is open, and has not been quiet for two weeks
	MergedAt   int64 // as in ClosedPush

	Failures    int  // how many polls in a row have failed
	RateLimited bool // no poll is possible for a long time
}

// AfterPoll returns the state of a push after a round of the poller, and whether the push is still
// kept. Once MaxWatchAfterPush has passed, the watch ends with the next successful poll, or when
// polls keep failing or are rate limited. So a machine that slept through that time still polls
// once more.
func (push ClosedPush) AfterPoll(result PollResult, now int64) (_ WatchState, keep bool) {
	overdue := push.isOverdue(now)
	cannotSee := result.RateLimited || result.Failures >= lastPollAttempts
	switch {
	case result.Irrelevant:
		return Concluded, false
	case result.Settled, result.Finished && overdue:
		return Concluded, result.Red || result.OpenPull || result.MergedAt != 0
	case result.Seen && !overdue: // also after a rerun or a fix, and while another check may still start
		return Watching, true
	case result.Seen, overdue && cannotSee && push.State == Watching:
		return GivenUp, true
	}
	return push.State, true
}

// AfterPolls applies [ClosedPush.AfterPoll] to all recent pushes.
func (pushes ClosedPushes) AfterPolls(resultOf func(ClosedPush) PollResult, now int64) (kept ClosedPushes) {
	for _, push := range pushes.Recent(now) {
		result := resultOf(push)
		if result.Seen {
			push.MergedAt = result.MergedAt
		}
		state, keep := push.AfterPoll(result, now)
		if !keep {
			continue
		}

		if result.Seen {
			isDue := state != push.State || max(now-push.PolledAt, push.PolledAt-now) >= polledAtStep
			if push.HasOpenPull = result.OpenPull; isDue {
				push.PolledAt = now
			}
		}
		push.State = state
		kept = append(kept, push)
	}
	return kept.Recent(now)
}

// ClosedAt returns when a closed session was closed. Its host may have ended earlier.
func (s *Session) ClosedAt() time.Time { return time.UnixMicro(s.WorkedAt) }

// StaysClosing reports whether the poller must look at a closing session again. It must while a
// candidate is undecided. If the search has failed, it must until [MaxWatchAfterPush] after the
// session was closed.
func (s *Session) StaysClosing(searchFailed bool, now time.Time) bool {
	closedRecently := now.Sub(s.ClosedAt()) < MaxWatchAfterPush
	return len(s.Pushes.Candidates) > 0 || searchFailed && closedRecently
}

// IsResumedBy reports whether another open session shows the conversation of a closing session.
// While a session is being closed, its own record is still among the open ones.
func (s *Session) IsResumedBy(open []*Session) bool {
	return s.Conversation != "" && slices.ContainsFunc(open, func(other *Session) bool {
		return other.Key != s.Key && other.Host == s.Host && other.Conversation == s.Conversation
	})
}
