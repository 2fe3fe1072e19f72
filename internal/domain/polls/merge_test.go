package polls

import (
	"fmt"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// Rules: SEE-4.13
func TestOnlyTheUsersNewMergeIsWatched(t *testing.T) {
	type facts struct {
		last Summary
		pull forge.Pull
		mail forge.Mail
	}
	for name, c := range map[string]struct {
		change    func(*facts)
		isWatched bool
	}{
		"the user's":            {func(*facts) {}, true},
		"closed":                {func(f *facts) { f.pull.Merged = false }, false},
		"a colleague's":         {func(f *facts) { f.pull.Details.Author = "ann" }, false},
		"no news":               {func(f *facts) { f.mail.Kind = "comment" }, false},
		"news of another":       {func(f *facts) { f.mail.Pull = 8 }, false},
		"a contribution":        {func(f *facts) { f.last.Open.InParent = true }, false},
		"a maintainer's fork":   {func(f *facts) { f.last.Open.InParent, f.last.Open.MayMerge = true, verdict.Allowed }, true},
		"into one that is open": {func(f *facts) { f.last.Open.Below.Pull = 6 }, false},
	} {
		f := facts{pull: forge.Pull{Number: 7, Merged: true}, mail: forge.Mail{Kind: "closed", Pull: 7}}
		f.last.Verdict.FailedOnBase = []string{"audit (pull_request)"}
		c.change(&f)
		got := f.last.MergeAfter(forge.Look{Time: 1, User: "me", Pulls: []forge.Pull{f.pull}}, []forge.Mail{f.mail})
		if got.IsWatched() != c.isWatched || c.isWatched != slices.Contains(got.RedBefore, "audit") {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

// Rules: SEE-4.10, SEE-4.13
func TestAMergeIsWatchedUntilItsChecksHavePassed(t *testing.T) {
	const hour = 3600
	commit := func(head string, checks ...forge.Check) *forge.Look { return &forge.Look{Head: head, Checks: checks} }
	inPart := func(look *forge.Look) *forge.Look {
		look.Details.Gaps = []verdict.Gap{{Part: verdict.OfChecks}}
		return look
	}
	var (
		red       = forge.Check{Name: "test", Result: forge.Red, Cause: func(int) string { return "boom\n" }}
		redJob    = forge.Check{Name: "test", Key: "test", Result: forge.Red, Cause: red.Cause}
		green     = forge.Check{Name: "test", Result: forge.Green}
		running   = forge.Check{Name: "test"}
		cancelled = forge.Check{Name: "test", Stopped: true}
		held      = forge.Check{Name: "test", Stopped: true, Held: true}
		oldRed    = forge.Check{Group: "audit", Name: "audit (push)", Result: forge.Red, Cause: func(int) string { return "old" }}
	)
	for name, c := range map[string]struct {
		merge, head *forge.Look // nil if it cannot be read
		after       int64       // the seconds between two polls
		want        string      // the commit, what has failed, the excerpt and whether it is stuck; empty if it is over
	}{
		"just passed":          {commit("m", green), nil, 59, "m [] false"},
		"passed":               {commit("m", green), nil, 60, ""},
		"checks may start":     {commit("m"), nil, 299, "m [] false"},
		"no checks":            {commit("m"), nil, 300, ""},
		"unread":               {nil, nil, 599, "m [] false"},
		"unread for long":      {nil, nil, 600, "m [] true"},
		"green in part":        {inPart(commit("m", green)), nil, hour, "m [] true"},
		"a red job in part":    {inPart(commit("m", redJob)), nil, 1, "m [test]boom false"},
		"a run without jobs":   {inPart(commit("m", red)), nil, 1, "m [] false"},
		"repaired in part":     {commit("m", red), inPart(commit("n", green)), 1, "m [test]boom false"},
		"running":              {commit("m", running), commit("n"), hour, "m [] false"},
		"stuck":                {commit("m", running), commit("m"), 4 * hour, "m [] true"},
		"stuck and overtaken":  {commit("m", running), commit("n"), 4 * hour, ""},
		"held":                 {commit("m", held), commit("m"), 4 * hour, "m [] false"},
		"held and overtaken":   {commit("m", held), commit("n"), 1, ""},
		"cancelled by a push":  {commit("m", cancelled), commit("n", red), 1, "n [test]boom false"},
		"failed":               {commit("m", oldRed, red), nil, hour, "m [test]boom false"},
		"failed as before":     {commit("m", oldRed, green), nil, hour, ""},
		"a repair is running":  {commit("m", red), commit("n", running), hour, "m [test]boom false"},
		"repaired":             {commit("m", red), commit("n", green), 1, ""},
		"the base was deleted": {commit("m", red), commit(""), 1, ""},
		"red for over a week":  {commit("m", red), nil, 7*24*hour + 1, ""},
	} {
		base := Base{QuietSeconds: 60, StartSeconds: 300, Read: func(commit string) (forge.Look, bool) {
			if look := map[bool]*forge.Look{true: c.merge, false: c.head}[commit == "m"]; look != nil {
				return *look, true
			}
			return forge.Look{}, false
		}}
		m, got := Merge{Commit: "m", At: 1, Since: 1, RedBefore: []string{"audit"}}.AfterPoll(base, 1), ""
		if m.IsWatched() {
			m = m.AfterPoll(base, 1+c.after)
		}
		if m.IsWatched() {
			got = fmt.Sprintf("%s %v%s %v", m.Commit, m.Failed, m.Excerpt, m.IsStuck)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
