package session

import (
	"fmt"
	"slices"
	"time"
)

// Assignment names the session that is responsible for a watched branch.
type Assignment struct {
	Upstream
	Session *Session   // the open session that receives the branch's news, or nil if it was closed
	Closed  ClosedPush // set if Session is nil, or has forgotten the branch since its merge
}

// Assignments returns the watched branches, each with the session that is responsible for it. It
// first lists the branches that an open session has checked out or has pushed,
// leaving out headless sessions. Then come the remaining branches that closed sessions have pushed.
// now is a Unix second.
func (set *KnownSessions) Assignments(closed ClosedPushes, now int64) (all []Assignment) {
	isAssigned := func(branch Upstream) bool {
		return slices.ContainsFunc(all, func(a Assignment) bool { return a.Same(branch) })
	}

	for _, s := range set.Open {
		if s.Headless || !s.Polled() {
			continue
		}
		for _, branch := range s.currentBranches() {
			if set.Recipient(branch) == s && !isAssigned(branch) {
				all = append(all, Assignment{Upstream: branch, Session: s})
			}
		}
	}

	for _, push := range closed.Recent(now) {
		if !isAssigned(push.Upstream) {
			all = append(all, Assignment{Upstream: push.Upstream, Session: set.ownerOfMerge(push), Closed: push})
		}
	}
	return all
}

// ownerOfMerge returns the open session whose merge is watched through a push, or nil.
func (set *KnownSessions) ownerOfMerge(push ClosedPush) *Session {
	if i := slices.IndexFunc(set.Open, func(s *Session) bool { return s.Name == push.Agent }); i >= 0 && push.MergedAt != 0 {
		return set.Open[i]
	}
	return nil
}

// currentBranches returns the branch that is checked out, and then the branches that the session
// has pushed, the latest first. It leaves out pushed branches that are finished, as after a merge.
func (s *Session) currentBranches() (branches []Upstream) {
	if s.Upstream.Repo != "" {
		branches = append(branches, s.Upstream)
	}
	for _, push := range slices.Backward(s.Pushes.Branches) {
		if !push.Closed {
			branches = append(branches, push.Upstream)
		}
	}
	return branches
}

// IsOld reports whether the branch is assigned only because of a push that is over a week old. now is a
// Unix second.
func (a Assignment) IsOld(now int64) bool {
	_, pushedAt := a.LastPush()
	isCheckedOut := a.Session != nil && a.Same(a.Session.Upstream)
	return !isCheckedOut && !a.Closed.HasOpenPull && a.Closed.MergedAt == 0 && now-pushedAt > int64(Week/time.Second)
}

// Agent returns the name of the responsible session.
func (a Assignment) Agent() string {
	if a.Session == nil {
		return a.Closed.Agent
	}
	return a.Session.Name
}

// Folder returns the folder of the responsible session.
func (a Assignment) Folder() string {
	if a.Session == nil {
		return a.Closed.Folder
	}
	return a.Session.Folder
}

// LastPush returns the commit and the Unix second of the responsible session's last push of the
// branch. The commit is empty if there was no push, or if the stored push names none.
func (a Assignment) LastPush() (commit string, at int64) {
	if a.Session == nil {
		return a.Closed.Commit, a.Closed.PushedAt
	}
	if push := a.Session.Pushes.find(a.Upstream); push != nil {
		return push.Commit, push.At
	}
	return "", 0
}

// Terminal returns the words with which the user finds the terminal of an open session.
func (s *Session) Terminal() string {
	return fmt.Sprintf("%s, in %s (process %d)", s.Host, s.Folder, s.Process)
}
