// Package polls holds the rules of the poller's rounds. [Order] decides in which order branches are
// polled, so that old branches never delay the results of a fresh push (WATCH-2). A [Summary] says
// what the last poll of a branch has found. All times are Unix seconds.
package polls

import (
	"cmp"
	"slices"
	"time"
)

// activeAfterPushSeconds is how long a branch stays active after a push. It is generous because
// checks may start late.
const activeAfterPushSeconds = 3600

// maxActive returns the most branches that are polled in every round, which is 20 at the default
// interval. A poll takes about five requests, so these branches use a third of the poller's own
// limit of ten requests a second.
func maxActive(interval time.Duration) int { return max(2, int(interval/(1500*time.Millisecond))) }

// Branch holds the facts about a branch that determine its place in the order.
type Branch struct {
	Name       string
	PushedAt   int64 // the time of its last known push; 0 if there is none
	CheckedOut bool  // somebody works on it
	Building   bool  // its last poll found checks that had not finished
	IsLeft     bool  // only a closed session has used it, and its checks were seen to end
	LastRound  int   // the number of the round that last polled it; 0 for none
}

func (b Branch) isActive(now int64) bool {
	return b.CheckedOut || b.Building || now-b.PushedAt < activeAfterPushSeconds
}

// These pace the branches that closed sessions have left. At the default interval, each is polled every
// three minutes, and a hundred take ten.
const (
	roundsOfRest    = 6
	maxLeftPerRound = 5
)

// Due returns the branches that may be polled in a round. It leaves out the left branches whose turn has
// not come (WATCH-2.4).
func Due(branches []Branch, round int, now int64) (due []Branch) {
	var rested []Branch
	for _, branch := range branches {
		switch {
		case !branch.IsLeft || branch.LastRound == 0 || branch.isActive(now):
			due = append(due, branch)
		case round-branch.LastRound >= roundsOfRest:
			rested = append(rested, branch)
		}
	}
	slices.SortStableFunc(rested, func(a, b Branch) int { return cmp.Compare(a.LastRound, b.LastRound) })
	return append(due, rested[:min(len(rested), maxLeftPerRound)]...)
}

// Order splits the branches into two lists for one round. active has the branches that are checked
// out, building or recently pushed, the most recently pushed first, up to a limit that depends on
// interval. All of these are polled. quiet has the other branches, which take turns in the
// remaining time, beginning with the one that has waited longest.
func Order(branches []Branch, now int64, interval time.Duration) (active, quiet []Branch) {
	byPush := slices.SortedStableFunc(slices.Values(branches), func(a, b Branch) int {
		return cmp.Compare(b.PushedAt, a.PushedAt)
	})
	for _, branch := range byPush {
		if branch.isActive(now) && len(active) < maxActive(interval) {
			active = append(active, branch)
		} else {
			quiet = append(quiet, branch)
		}
	}
	slices.SortStableFunc(quiet, func(a, b Branch) int { return cmp.Compare(a.LastRound, b.LastRound) })
	return active, quiet
}

// FollowsOvertaken reports whether the checks of a session's commit are still read, although somebody else
// has pushed on top of it. They are for a day at most, until they have finished and no other has started
// for a while (WATCH-10.10).
func FollowsOvertaken(sincePush, sinceChange time.Duration, isFinished bool) bool {
	return sincePush < 24*time.Hour && (!isFinished || sinceChange < 10*time.Minute)
}
