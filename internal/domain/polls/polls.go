// Package polls decides in which order the poller asks a forge about branches, so that old
// branches never delay the news of a fresh push (WATCH-2). Times are Unix seconds.
package polls

import (
	"cmp"
	"slices"
	"time"
)

// activeAfterPushSeconds is how many seconds a push keeps its branch active. Its checks may start late.
const activeAfterPushSeconds = 3600

// maxActive returns how many branches are polled in every round: 20 with the default interval. At
// about five requests each, they take a third of the ten a second that the poller allows itself.
func maxActive(interval time.Duration) int { return max(2, int(interval/(1500*time.Millisecond))) }

// Branch is what the order depends on.
type Branch struct {
	Name       string
	Pushed     int64 // its last known push; 0 if there is none
	CheckedOut bool  // somebody works on it
	Building   bool  // its last poll found checks that had not finished
	LastRound  int   // the number of the round that last polled it; 0 for none
}

func (b Branch) isActive(now int64) bool {
	return b.CheckedOut || b.Building || now-b.Pushed < activeAfterPushSeconds
}

// Order divides the branches of a round. The active ones are all polled, the latest push first.
// The quiet ones take turns in the time that is left, the one that has waited longest first.
func Order(branches []Branch, now int64, interval time.Duration) (active, quiet []Branch) {
	byPush := slices.SortedStableFunc(slices.Values(branches), func(a, b Branch) int {
		return cmp.Compare(b.Pushed, a.Pushed)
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
