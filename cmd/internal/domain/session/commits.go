package session

import (
	"slices"
	"time"
)

// Commit is a commit that was made on a local branch. A conversation remembers its own, because the
// user may rewrite them or remove their worktree before pushing the branch (SES-9.17).
type Commit struct {
	Repository string // the main worktree of its repository
	Branch     string
	ID         string
	At         Moment
}

// maxCommits is for how many branches a conversation remembers its last commit.
const maxCommits = 100

// AddCommit remembers a commit as the last one of its branch, unless a later one is known.
func (w *Work) AddCommit(c Commit) {
	i := slices.IndexFunc(w.Commits, func(known Commit) bool { return known.Repository == c.Repository && known.Branch == c.Branch })
	if i >= 0 {
		if w.Commits[i].At.Earliest > c.At.Latest {
			return
		}
		w.Commits = slices.Delete(w.Commits, i, i+1)
	}
	w.Commits = append(w.Commits[max(0, len(w.Commits)-maxCommits+1):], c)
}

// WasIn reports whether the conversation was working in a worktree at some moment. A moment that may
// be before it came there does not count.
func (w *Work) WasIn(worktree string, at Moment) bool {
	spans := slices.DeleteFunc(slices.Clone(w.Spans), func(span Span) bool { return span.Worktree != worktree })
	hadArrived := slices.ContainsFunc(spans, func(span Span) bool { return span.From <= at.Earliest })
	return hadArrived && slices.ContainsFunc(spans, func(span Span) bool { return at.within(span.From, span.end()) })
}

// BranchEvidence returns the evidence that the conversation's commits give for a push of the commit
// id to a branch. If the pushed commit is not its own, the evidence has no clue, and so is weaker
// than any other.
func (w *Work) BranchEvidence(repository, branch, id string, pushed Moment) Evidence {
	for _, c := range w.Commits {
		age := time.Duration(pushed.Latest-c.At.Earliest) * time.Microsecond
		switch {
		case c.Repository != repository || c.Branch != branch || age > RetentionPeriod:
		case age < 0 && !w.isInFuture(c.At.Earliest): // a commit is older than its push
		case c.ID == id:
			return Evidence{Clues: madeInItsTurn, Turn: c.At.Earliest}
		default:
			return Evidence{Turn: c.At.Earliest}
		}
	}
	return Evidence{}
}

// isOnlyByBranch reports whether nothing but an earlier commit on the branch speaks for the session.
func (e Evidence) isOnlyByBranch() bool { return e.Clues == 0 && e.Turn != 0 }

// hasBetterClaim reports whether a push must not go to s, although s has committed on its branch.
// That is so if the commit of s has been pushed before, or if the branch is checked out by another
// session and not by s.
func (set *KnownSessions) hasBetterClaim(s *Session, push Push) bool {
	followedCommit := func(known Push) bool {
		return known.Same(push.Upstream) && known.Commit != push.Commit && known.LoggedAt >= push.Evidence.Turn
	}
	wasPushed := slices.ContainsFunc(set.Open, func(open *Session) bool {
		return slices.ContainsFunc(open.Pushes.Branches, followedCommit) || slices.ContainsFunc(open.Pushes.Finished, followedCommit)
	})
	return wasPushed || set.isCheckedOutByOther(s, push.Upstream)
}

// isCheckedOutByOther reports whether another open session has a branch checked out, and s has not.
func (set *KnownSessions) isCheckedOutByOther(s *Session, branch Upstream) bool {
	hasIt := func(other *Session) bool { return !other.Ended && other.Upstream.Same(branch) }
	return !s.Upstream.Same(branch) && slices.ContainsFunc(set.Open, hasIt)
}
