package forge

import (
	"slices"
	"strings"
)

// isUser reports whether login is the account that polls.
func (l Look) isUser(login string) bool { return login != "" && strings.EqualFold(login, l.User) }

// isOthersPull reports whether somebody else is known to have opened a pull request. News of such a
// pull request wakes nobody (WATCH-8.3).
func (l Look) isOthersPull(p Pull) bool {
	return p.Author != "" && l.User != "" && !l.isUser(p.Author)
}

// isShared reports whether other people work on the branch too: it is the default branch, is protected,
// or has somebody else's pull request.
func (l Look) isShared() bool {
	hasOthersPull := slices.ContainsFunc(l.Pulls, func(p Pull) bool { return !p.Closed && l.isOthersPull(p) })
	return l.IsDefault() || l.Protected || hasOthersPull
}

// isUsersWork reports whether a failure of the head is the user's to fix, and so may wake a session. On
// a shared branch, that takes the user's own push, run or pull request (WATCH-8.3).
func (l Look) isUsersWork(check Check) bool {
	if l.IsWatchedMerge && l.Head != l.SessionCommit { // an agent that is merely on the base is not to push there
		return false
	}
	hasOwnPull := slices.ContainsFunc(l.Pulls, func(p Pull) bool { return !p.Closed && l.isUser(p.Author) })
	isOwnPush := l.isUser(l.Pusher) || l.Head == l.SessionCommit
	return !l.isShared() || hasOwnPull || isOwnPush || check.StartedByUser
}

// speaksForEarlier reports whether the head's checks make those of a session's overtaken push stale. On a shared
// branch they do not, because the head's failures wake nobody (WATCH-10.10).
func (l Look) speaksForEarlier(headHasChecks bool) bool { return headHasChecks && !l.isShared() }

// lacksPull reports whether the head is on a branch for a pull request, but has none yet.
func (l Look) lacksPull() bool {
	hasPull := slices.ContainsFunc(l.Pulls, func(p Pull) bool { return !p.Closed || p.Head == l.Head })
	return l.PullsStartChecks && !hasPull && !l.isShared()
}

func (l Look) hasOpenPull() bool {
	return slices.ContainsFunc(l.Pulls, func(p Pull) bool { return !p.Closed })
}

// hasEnded reports whether the pull request of the head was merged or closed, and no other is open.
func (l Look) hasEnded() bool {
	return !l.hasOpenPull() && slices.ContainsFunc(l.Pulls, func(p Pull) bool { return p.Head == l.Head })
}
