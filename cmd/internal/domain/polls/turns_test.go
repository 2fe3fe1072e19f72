package polls

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// pollOfPull returns a poll of the commit abc with a pull request that has no conflict.
func pollOfPull(at int64, facts verdict.Pull) forge.Look {
	pull := forge.Pull{Number: 7, Base: "schema", Mergeable: forge.Green, Details: verdict.PullDetails{Open: &facts}}
	return forge.Look{Time: at, Head: "abc", Pulls: []forge.Pull{pull}, Details: verdict.Details{Trust: []string{"App[bot]"}}}
}

// Rules: SEE-4.12
func TestOnlyAShortLivedBranchIsTheBottomOfAStack(t *testing.T) {
	open, merged := forge.Pull{Number: 2, Head: "abc"}, forge.Pull{Number: 1, Head: "abc", Closed: true, Merged: true}
	closed, movedOn := forge.Pull{Number: 3, Closed: true}, forge.Pull{Number: 1, Closed: true, Merged: true}
	anns := func(p forge.Pull) forge.Pull { p.Details.Author = "ann"; return p }
	for i, c := range []struct {
		branch string
		pulls  []forge.Pull
		want   int
	}{
		{"schema", nil, 0},
		{"schema", []forge.Pull{open}, 2},
		{"schema", []forge.Pull{open, closed}, 2},
		{"schema", []forge.Pull{movedOn}, 1},
		{"schema", []forge.Pull{anns(merged)}, 1},
		{"schema", []forge.Pull{anns(movedOn)}, 0},
		{"schema", []forge.Pull{anns(open)}, 0},
		{"schema", []forge.Pull{merged, open}, 0},
		{"dev", []forge.Pull{merged}, 0},
		{"release/2", []forge.Pull{open}, 0},
		{"protected", []forge.Pull{open}, 0},
	} {
		base := forge.Look{Branch: c.branch, Head: "abc", User: "me", Pulls: c.pulls, Details: verdict.Details{Protected: c.branch == "protected"}}
		if got := BelowOf(base); got.Pull != c.want || got.IsOpen() != (c.want == 2) {
			t.Errorf("case %d: got %+v, want %d", i, got, c.want)
		}
	}
}

// Rules: SEE-4.12
func TestABaseThatCannotBeReadKeepsItsLastResult(t *testing.T) {
	unread := pollOfPull(2, verdict.Pull{Below: verdict.Below{IsUnread: true}})
	if got := (Summary{}).AfterPoll(unread, verdict.Verdict{}, true).Open; !got.Untested {
		t.Errorf("without an earlier result, got %+v", got)
	}
	known := Summary{}.AfterPoll(pollOfPull(1, verdict.Pull{Below: verdict.Below{Pull: 6}}), verdict.Verdict{}, true)
	if got := known.AfterPoll(unread, verdict.Verdict{}, true).Open; got.Untested || got.Below.Pull != 6 {
		t.Errorf("with one, got %+v", got)
	}
	if got := known.AfterPoll(pollOfPull(2, verdict.Pull{}), verdict.Verdict{}, true).Open; got.Below.Pull != 0 {
		t.Errorf("with a new one, got %+v", got)
	}
}

// Rules: SEE-4.6
func TestATrustedAppsApprovalCountsWhileTheMergeIsAllowed(t *testing.T) {
	for i, c := range []struct {
		by, commit string
		obstacle   verdict.Obstacle
		mergeable  forge.Result
		want       int
	}{
		{"app[bot]", "abc", "", forge.Green, 1},
		{"other[bot]", "abc", "", forge.Green, 0},
		{"app[bot]", "old", "", forge.Green, 0},
		{"app[bot]", "abc", verdict.Rules, forge.Green, 0},
		{"app[bot]", "abc", "", forge.Undecided, 0},
	} {
		look := pollOfPull(1, verdict.Pull{Obstacle: c.obstacle, AppApprovals: []verdict.Review{{By: c.by, Commit: c.commit, Approves: true}}})
		look.Pulls[0].Mergeable = c.mergeable
		if got := (Summary{}).AfterPoll(look, verdict.Verdict{}, true).Open.Reviews; len(got) != c.want {
			t.Errorf("case %d: got %+v", i, got)
		}
	}
}

// Rules: SEE-4.8
func TestTheEndOfTheLastRequestForAReviewIsRecorded(t *testing.T) {
	var s Summary
	for i, requested := range [][]string{nil, {"ann", "bob"}, {"bob"}, nil, nil} {
		s = s.AfterPoll(pollOfPull(int64(i+1), verdict.Pull{Requested: requested}), verdict.Verdict{}, true)
		if want := []int64{0, 0, 0, 4, 4}[i]; s.Open.AnsweredAt != want {
			t.Errorf("poll %d: got %d, want %d", i+1, s.Open.AnsweredAt, want)
		}
	}
}

// Rules: SEE-4.10
func TestAMachineIsStuckAfterFourHoursWithoutProgress(t *testing.T) {
	one, two := verdict.Verdict{Running: []string{"a"}}, verdict.Verdict{Running: []string{"a", "b"}}
	queued, automatic, unread := verdict.Pull{Queued: true}, verdict.Pull{AutoMerge: true}, verdict.Pull{Below: verdict.Below{IsUnread: true}}
	for name, c := range map[string]struct {
		checks [2]verdict.Verdict
		pull   [2]verdict.Pull
		early  int64
		want   bool
	}{
		"no machine":               {},
		"a check":                  {checks: [2]verdict.Verdict{one, one}, want: true},
		"too early":                {checks: [2]verdict.Verdict{one, one}, early: 1},
		"another check has ended":  {checks: [2]verdict.Verdict{two, one}},
		"a check, and other news":  {checks: [2]verdict.Verdict{one, one}, pull: [2]verdict.Pull{{}, automatic}, want: true},
		"just queued":              {checks: [2]verdict.Verdict{one, one}, pull: [2]verdict.Pull{{}, queued}},
		"the queue":                {pull: [2]verdict.Pull{queued, queued}, want: true},
		"an automatic merge":       {pull: [2]verdict.Pull{automatic, automatic}, want: true},
		"a new automatic merge":    {pull: [2]verdict.Pull{{}, automatic}},
		"a merge that is untested": {pull: [2]verdict.Pull{unread, unread}, want: true},
	} {
		s := Summary{}.AfterPoll(pollOfPull(1, c.pull[0]), c.checks[0], true)
		if s = s.AfterPoll(pollOfPull(1+4*3600-c.early, c.pull[1]), c.checks[1], true); s.IsStuck != c.want {
			t.Errorf("%s: got %+v", name, s)
		}
	}
}

// Rules: SEE-4.7, SEE-4.14
func TestOnlyWakingMailAboutTheHeadCountsAsTold(t *testing.T) {
	conflict, ann := verdict.Verdict{Conflict: true}, forge.Mail{Kind: "review", Author: "ann", Wake: true}
	untold := Summary{}.AfterPoll(forge.Look{Head: "abc", Time: 1}, conflict, true)
	told := untold.AfterMail([]forge.Mail{
		{Kind: "conflict", Wake: true}, {Kind: "dequeued", Wake: true}, ann, ann, {Kind: "review", Author: "eve"}, {Kind: "comment", Author: "bob", Wake: true},
	})
	earlier := Summary{Head: "abc", Since: 1, Verdict: conflict}
	upgraded := earlier.AfterPoll(forge.Look{Head: "abc", Time: 2}, conflict, true)
	for i, c := range [][2]Told{
		{untold.Told, {}},
		{told.AfterPoll(forge.Look{Head: "abc"}, verdict.Verdict{}, true).Told, {Dequeued: true, Reviewers: []string{"ann"}}},
		{told.AfterPoll(forge.Look{Head: "def"}, conflict, true).Told, {Conflict: true}},
		{Summary{Open: OpenPull{Unread: true}}.withEarlierMail(told).Told, {Conflict: true}},
		{upgraded.Told, {Conflict: true}},
		{Summary{PullState: "conflict"}.MailSoFar(), {Conflict: true}},
		{untold.WithItems([]forge.Mail{ann, {Kind: "behind"}}, []int64{4, 5}).Told, {Update: Update{Item: 5}}},
		{untold.WithItems([]forge.Mail{{Kind: "repaired"}}, []int64{4}).Told, {Update: Update{Item: 4}}},
	} {
		if !reflect.DeepEqual(c[0], c[1]) {
			t.Errorf("case %d: got %+v, want %+v", i, c[0], c[1])
		}
	}
	if !earlier.IsInherited(1) || !upgraded.IsInherited(1) || upgraded.IsInherited(2) || untold.IsInherited(1) {
		t.Error("only what the earlier release has stored may count as inherited")
	}
}

// Rules: SEE-4.10
func TestAPushOrARerunBetweenTwoPollsIsProgress(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Summary, *forge.Look)
		want   int64
	}{
		"a push":             {func(_ *Summary, l *forge.Look) { l.Head = "def" }, 2},
		"a rerun":            {func(_ *Summary, l *forge.Look) { l.Checks[0].Attempt = "2" }, 2},
		"a finished check":   {func(_ *Summary, l *forge.Look) { l.Checks[1].Attempt = "2" }, 1},
		"a scheduled run":    {func(_ *Summary, l *forge.Look) { l.Checks[2].Attempt = "2" }, 1},
		"an earlier release": {func(s *Summary, _ *forge.Look) { s.RecordsMail, s.Unfinished = false, 0 }, 1},
	} {
		look := forge.Look{Time: 1, Head: "abc", Checks: []forge.Check{{}, {Result: forge.Green}, {Unprompted: true}}}
		last := Summary{}.AfterPoll(look, verdict.Verdict{}, true)
		look.Time++
		if c.change(&last, &look); last.AfterPoll(look, verdict.Verdict{}, true).ProgressAt != c.want {
			t.Errorf("%s: the last progress is not at %d", name, c.want)
		}
	}
}

// A user may poll with watch --once alone, and then nothing else says how old the summary is.
// Rules: SEE-4.6
func TestAPollRecordsThatAnObstacleHasLasted(t *testing.T) {
	for i, c := range []struct {
		checks   verdict.Verdict
		obstacle verdict.Obstacle
		at, want int64
	}{
		{checks: verdict.Verdict{Cancelled: []string{"test"}}, at: 900, want: 301},
		{obstacle: verdict.Rules, at: 301, want: 301},
		{obstacle: verdict.Rules, at: 300},
		{at: 900},
	} {
		pull := verdict.Pull{Obstacle: c.obstacle}
		s := Summary{}.AfterPoll(pollOfPull(1, pull), c.checks, true).AfterPoll(pollOfPull(c.at, pull), c.checks, true)
		if s.LastedUntil != c.want {
			t.Errorf("case %d: got %d, want %d", i, s.LastedUntil, c.want)
		}
	}
}

// Rules: SEE-4.10
func TestAWaitKeepsItsAgeAcrossPollsWithGaps(t *testing.T) {
	asked := verdict.Pull{Requested: []string{"ann"}}
	for name, c := range map[string]struct {
		head  string
		state verdict.State
		since int64
	}{
		"nothing has changed":  {"abc", verdict.Passed, 1},
		"a push meanwhile":     {"def", verdict.Passed, 4},
		"a result in the gaps": {"abc", verdict.Incomplete, 2},
	} {
		s := Summary{}.AfterPoll(pollOfPull(1, asked), verdict.Verdict{State: verdict.Passed}, true)
		for _, at := range []int64{2, 3} {
			partial := pollOfPull(at, verdict.Pull{})
			partial.Head, partial.Details.Gaps = c.head, []verdict.Gap{{Part: verdict.OfReviews}}
			s = s.AfterPoll(partial, verdict.Verdict{State: verdict.Incomplete}, true).AfterMail([]forge.Mail{{Kind: "review", Author: fmt.Sprint(at), Wake: true}})
		}
		if head := s.LastComplete().Head; head != c.head {
			t.Errorf("%s: a poll of %s is kept", name, head)
		}
		complete := pollOfPull(4, asked)
		complete.Head = c.head
		s = s.AfterPoll(complete, verdict.Verdict{State: c.state}, true)
		if s.Since != c.since || (s.Open.Since == 1) != (c.since == 1) || !slices.Contains(s.Told.Reviewers, "3") || s.BeforeGaps != nil {
			t.Errorf("%s: got %+v", name, s)
		}
	}
}
