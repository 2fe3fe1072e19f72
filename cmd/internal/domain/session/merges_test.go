package session

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SEE-4.10, SEE-10.4
func TestAMergeIsWatchedLikeANewPushOfItsSession(t *testing.T) {
	const hour, now = 3600, 100 * 24 * 3600
	fix := Upstream{Server: "github.com", Repo: "me/app", Branch: "fix"}
	s := &Session{Name: "app.claude", Recipes: []string{inbox.WatchQueue}, HasPushes: true}
	s.Pushes.Branches = []Push{{Upstream: fix, At: 1, Closed: true}}
	open, pushes := KnownSessions{Open: []*Session{s}}, ClosedPushes{}.WithMerge(s, fix, now)
	if got := open.Assignments(pushes, now); len(got) != 1 || got[0].Session != s || got[0].IsOld(now) {
		t.Errorf("the assignments are %+v", got)
	}
	if open.ownerOfMerge(ClosedPush{Agent: s.Name}) != nil || open.ownerOfMerge(ClosedPush{Agent: "other", MergedAt: now}) != nil {
		t.Error("the session owns a push that is not its merge")
	}

	for name, c := range map[string]struct {
		result       PollResult
		after        int64
		want         WatchState // empty if it is dropped
		hasOutlasted bool
	}{
		"running":             {PollResult{Seen: true, MergedAt: now}, hour, Watching, false},
		"running for long":    {PollResult{Seen: true, MergedAt: now}, 2 * hour, GivenUp, true},
		"unseen for long":     {PollResult{RateLimited: true}, 2 * hour, GivenUp, false},
		"red":                 {PollResult{Seen: true, Settled: true, MergedAt: now}, 2 * hour, Concluded, false},
		"passed":              {PollResult{Seen: true, Settled: true}, hour, "", false},
		"unpolled for a week": {PollResult{}, 8 * 24 * hour, "", false},
	} {
		got := append(pushes.AfterPolls(func(ClosedPush) PollResult { return c.result }, now+c.after), ClosedPush{})[0]
		if got.State != c.want || got.HasOutlastedWatch() != c.hasOutlasted {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
