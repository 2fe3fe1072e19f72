package session

import (
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Candidate is a push that counts only after the server has confirmed it (WATCH-3.6).
//
// The poller reads a pushed branch with the user's token, and mails the results to the agent. A
// sandboxed agent could fake a git push command or a local repository to learn about a branch that
// it has no access to, so neither is trusted. Only somebody with access to a branch can know the
// commit at its head. So a push counts once the server reports that the pushed commit is the head.
type Candidate struct {
	Push
	Worktree string // the worktree from which the push was made
}

const (
	// maxCandidates limits the requests that one session can cause. The newest candidates are kept.
	maxCandidates = 16
	// candidateTime is how long a push may take to reach the server.
	candidateTime = time.Duration(longestPush) * time.Microsecond
	// unansweredTime is how long a candidate is kept while the server is unreachable.
	unansweredTime = 24 * time.Hour
)

// FoundPush is a push that was found in git's logs or in a command, and that may belong to a
// session.
type FoundPush struct {
	Candidate
	Logged bool // git has logged the push; it logs no push that the server refused
}

// AttributePush assigns a push to the session s, or keeps it as a candidate if the server must
// confirm it first. If the push has no Evidence, somebody else has made it, and s may lose the
// branch instead.
func (set *KnownSessions) AttributePush(s *Session, c FoundPush) {
	switch {
	case c.Evidence == Evidence{}, c.Evidence.isOnlyByBranch() && set.hasBetterClaim(s, c.Push):
		set.releaseOvertakenPush(s, c.Push)
	case s.needsConfirmation(c):
		s.Pushes.Candidates = slices.DeleteFunc(slices.Clone(s.Pushes.Candidates), func(old Candidate) bool { return old.Same(c.Upstream) })
		s.Pushes.Candidates = append(s.Pushes.Candidates[max(0, len(s.Pushes.Candidates)-maxCandidates+1):], c.Candidate)
	default:
		set.AssignPush(s, c.Push)
	}
}

// KnowsPush reports whether [KnownSessions.AttributePush] would change nothing for a push of the named
// branch. The caller can then skip running git to find the branch's server. A later push of the
// same commit counts as new, because it may have gone to another remote.
func (s *Session) KnowsPush(branch, commit string, pushed Moment, e Evidence) bool {
	same := func(p Push) bool { return p.Branch == branch && p.Commit == commit && p.LoggedAt >= pushed.Earliest }
	recorded := func(p Push) bool { return same(p) && !e.outweighs(p.Evidence) }
	if e == (Evidence{}) {
		return !slices.ContainsFunc(s.Pushes.Branches, func(p Push) bool { return p.Branch == branch && p.Commit != commit })
	}
	return slices.ContainsFunc(s.Pushes.Finished, same) || slices.ContainsFunc(s.Pushes.Branches, recorded) ||
		slices.ContainsFunc(s.Pushes.Candidates, func(c Candidate) bool { return recorded(c.Push) })
}

// needsConfirmation reports whether a push must wait as a candidate, because git has not logged it
// or it goes to a new branch outside the repository of the session's folder. It is always false for
// a session that does not use the poller: the user's token is never used for such a session, and no
// process would ask the server for the confirmation.
func (s *Session) needsConfirmation(c FoundPush) bool {
	if !slices.Contains(s.Recipes, inbox.WatchQueue) {
		return false
	}
	isInRepository := func(b Upstream) bool {
		return strings.EqualFold(b.Repo, c.Repo) && strings.EqualFold(b.Server, c.Server)
	}
	isConfirmed := slices.ContainsFunc(s.Pushes.Branches, func(p Push) bool { return isInRepository(p.Upstream) && p.Branch == c.Branch })
	return !c.Logged || !isInRepository(s.Upstream) && !isConfirmed
}

// releaseOvertakenPush takes a pushed branch away from s after somebody else has pushed to it. It
// does so only if another session has the branch checked out and s does not. Otherwise s is still
// the best recipient of the branch's news.
func (set *KnownSessions) releaseOvertakenPush(s *Session, push Push) {
	known := s.Pushes.find(push.Upstream)
	isOvertaken := known != nil && known.Commit != push.Commit && push.LoggedAt >= known.LoggedAt
	if isOvertaken && set.isCheckedOutByOther(s, push.Upstream) {
		s.Pushes.remove(push.Upstream)
	}
}

// Confirmation is the server's response about the branch of a candidate.
type Confirmation struct {
	RealServer   string // the real name of the candidate's server
	Unwatched    bool   // the poller sends no token to that server, so there is nothing to protect
	Answered     bool   // false if the server could not be reached
	Head         string // empty if there is no such branch
	KnownLocally bool   // Head appears in the references or logs of the candidate's worktree
}

// Resolve decides about a candidate, given the server's response. It returns the push if that is
// confirmed. Otherwise it returns nil, and pending reports whether the server should be queried
// again later. now is a Unix second by the inbox's clock.
func (a Confirmation) Resolve(c Candidate, now int64) (push *Push, pending bool) {
	c.RealServer = a.RealServer
	switch age := time.Duration(now-c.At) * time.Second; {
	case a.Unwatched, a.Head != "" && a.Head == c.Commit:
		return &c.Push, false
	case a.Head != "" && a.KnownLocally: // the evidence was for another commit, so only the weakest clue remains
		c.Commit, c.Evidence = a.Head, Evidence{Clues: pushedInItsTurn}
		return &c.Push, false
	case a.Answered:
		return nil, age < candidateTime
	default:
		return nil, age < unansweredTime
	}
}

// IsUnwatchedMirror reports whether a candidate went to a copy of the session's repository on a
// server from which the session can get no news. Such a push is not recorded, because it would only
// be listed beside the real one as never seen (SES-9.16).
func (a Confirmation) IsUnwatchedMirror(s *Session, c Candidate) bool {
	getsWebhooks := slices.ContainsFunc(s.Recipes, func(recipe string) bool { return recipe != inbox.WatchQueue })
	isMirror := slices.ContainsFunc(s.Branches(), func(branch Upstream) bool {
		return strings.EqualFold(branch.Repo, c.Repo) && !branch.MayBeOn(a.RealServer)
	})
	return a.Unwatched && isMirror && !getsWebhooks
}

// ResolveCandidate removes a candidate from a session, and assigns it the confirmed push, if any.
func (set *KnownSessions) ResolveCandidate(s *Session, c Candidate, confirmed *Push) {
	s.Pushes.Candidates = slices.DeleteFunc(slices.Clone(s.Pushes.Candidates), func(other Candidate) bool {
		other.RealServer = c.RealServer // the poller may have recorded it since c was read
		return other == c
	})
	if confirmed != nil {
		set.AssignPush(s, *confirmed)
	}
}
