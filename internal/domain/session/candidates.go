package session

import (
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Candidate is a push that counts only once the server confirms it (WATCH-3.6).
//
// The poller reads a pushed branch with the user's token, and mails what it finds to the agent. A
// sandbox can write any command and any repository, so neither may decide which branch that is. But
// to name the commit at the head of a branch, one must have been able to read or write it.
type Candidate struct {
	Push
	Worktree string // from which it was pushed
}

const (
	// maxCandidates bounds the requests that one session can cause. The newest candidates stay.
	maxCandidates = 16
	// candidateTime is how long a push may take to reach the server.
	candidateTime = time.Duration(longestPush) * time.Microsecond
	// unansweredTime is how long a candidate is kept while the server cannot be asked.
	unansweredTime = 24 * time.Hour
)

// FoundPush is a push that a look at git's logs, or at a command, has found for a session.
type FoundPush struct {
	Candidate
	Logged bool // git has logged it, which it does not for a refused push
}

// AttributePush gives a session a push for which there is evidence, or keeps it as a candidate. A push
// without evidence is somebody else's.
func (d *SessionSet) AttributePush(s *Session, c FoundPush) {
	switch {
	case c.Evidence == Evidence{}:
		d.releaseOvertakenPush(s, c.Push)
	case s.needsConfirmation(c):
		s.Pushes.Candidates = slices.DeleteFunc(slices.Clone(s.Pushes.Candidates), func(old Candidate) bool { return old.Same(c.Upstream) })
		s.Pushes.Candidates = append(s.Pushes.Candidates[max(0, len(s.Pushes.Candidates)-maxCandidates+1):], c.Candidate)
	default:
		d.AssignPush(s, c.Push)
	}
}

// KnowsPush reports whether Claimed would have nothing to do for a push of a branch with this name. The
// caller then need not ask git which server the branch is on. A later push of the same commit is
// news, because it may have gone to another remote.
func (s *Session) KnowsPush(branch, commit string, pushed Moment, e Evidence) bool {
	same := func(p Push) bool { return p.Branch == branch && p.Commit == commit && p.LoggedAt >= pushed.Earliest }
	recorded := func(p Push) bool { return same(p) && !e.outweighs(p.Evidence) }
	if e == (Evidence{}) {
		return !slices.ContainsFunc(s.Pushes.Branches, func(p Push) bool { return p.Branch == branch && p.Commit != commit })
	}
	return slices.ContainsFunc(s.Pushes.Finished, same) || slices.ContainsFunc(s.Pushes.Branches, recorded) ||
		slices.ContainsFunc(s.Pushes.Candidates, func(c Candidate) bool { return recorded(c.Push) })
}

// needsConfirmation is false without the poller, as then no token is used and nobody could ask.
func (s *Session) needsConfirmation(c FoundPush) bool {
	if !slices.Contains(s.Recipes, inbox.WatchQueue) {
		return false
	}
	knownRepository := slices.ContainsFunc(s.Branches(), func(b Upstream) bool {
		return strings.EqualFold(b.Repo, c.Repo) && strings.EqualFold(b.Host, c.Host)
	})
	return !c.Logged || !knownRepository
}

// releaseOvertakenPush ends a session's hold on a branch that has moved on without it, if another session
// has that branch checked out and it has not. Otherwise nobody has a better right to the news.
func (d *SessionSet) releaseOvertakenPush(s *Session, push Push) {
	known := s.Pushes.find(push.Upstream)
	if known == nil || known.Commit == push.Commit || push.LoggedAt < known.LoggedAt || s.Upstream.Same(push.Upstream) {
		return
	}
	if slices.ContainsFunc(d.Open, func(other *Session) bool { return !other.Ended && other.Upstream.Same(push.Upstream) }) {
		s.Pushes.remove(push.Upstream)
	}
}

// Confirmation is what the server has said about the branch of a candidate.
type Confirmation struct {
	Unwatched    bool   // the poller sends no token to that host, so there is nothing to protect
	Answered     bool   // false if the server could not be asked
	Head         string // empty if there is no such branch
	KnownLocally bool   // the references or logs of the candidate's worktree name Head
}

// Resolve returns the push that a candidate has turned out to be. If there is none, pending says
// whether to ask again later. now is a Unix second by the inbox's clock.
func (a Confirmation) Resolve(c Candidate, now int64) (push *Push, pending bool) {
	switch age := time.Duration(now-c.At) * time.Second; {
	case a.Unwatched, a.Head != "" && a.Head == c.Commit:
		return &c.Push, false
	case a.Head != "" && a.KnownLocally: // the evidence was for another commit, so it takes this one from nobody
		c.Commit, c.Evidence = a.Head, Evidence{Clues: pushedInItsTurn}
		return &c.Push, false
	case a.Answered:
		return nil, age < candidateTime
	default:
		return nil, age < unansweredTime
	}
}

// ResolveCandidate removes a candidate of a session, and gives it the push that was confirmed, if any.
func (d *SessionSet) ResolveCandidate(s *Session, c Candidate, confirmed *Push) {
	s.Pushes.Candidates = slices.DeleteFunc(slices.Clone(s.Pushes.Candidates), func(other Candidate) bool { return other == c })
	if confirmed != nil {
		d.AssignPush(s, *confirmed)
	}
}
