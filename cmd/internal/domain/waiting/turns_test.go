package waiting

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

func untold(f *Facts)      { f.Told, f.Woke = polls.Told{}, false }
func inherited(f *Facts)   { untold(f); f.RecordsMail = false }
func stuck(f *Facts)       { f.IsStuck = true }
func outlasted(f *Facts)   { f.HasOutlastedWatch = true }
func optional(f *Facts)    { f.KnowsRequired = true }
func repaired(f *Facts)    { f.Verdict.BaseIsRepaired = true }
func stillRuns(f *Facts)   { withCheck(verdict.Running)(f) }
func behind(f *Facts)      { f.Open.Obstacle = verdict.Behind }
func blocked(f *Facts)     { f.Open.Obstacle = verdict.Rules }
func answered(f *Facts)    { f.Open.AnsweredAt = 5 }
func onBranch(f *Facts)    { f.Session.IsOnBranch = true }
func expectsMail(f *Facts) { f.Session.MayGoOn = true }
func justRested(f *Facts)  { f.Session.IsBusy, f.Session.ActiveAt = false, now-44 }
func belowMerged(f *Facts) { stacked(f); f.Open.Below.IsClosed, f.Open.Below.IsMerged = true, true }

func stacked(f *Facts) {
	f.Open.Base, f.Open.IsIntoDefault, f.Open.Below = "schema", false, verdict.Below{Pull: 6, Into: "main"}
}

func merged(merge polls.Landing) change {
	merge.Pull, merge.Base, merge.Since = 7, "main", hourAgo
	return func(f *Facts) { f.PullState, f.Open, f.Merge = "merged", polls.OpenPull{}, merge }
}

// Rules: SEE-4.6, SEE-4.7, SEE-4.8, SEE-4.10, SEE-4.11, SEE-4.12, SEE-10.4
func TestWhatNobodyAttendsToIsTheUsersTurn(t *testing.T) {
	test := []string{"test"}
	brokenMerge := func(f *Facts) { f.Landings = []polls.Landing{{Base: "fix", Failed: test}} }
	belowUnwatched := func(f *Facts) { f.IsBelowUnwatched = true }
	for i, c := range []struct {
		facts      Facts
		want, says string
	}{
		{after(idle), "user no reviewer! merge fix", "(fix): green, and no review is requested"},
		{after(idle, withVerdict(verdict.Facts{})), "user no reviewer! merge fix", "it has no checks"},
		{after(withVerdict(verdict.Facts{}), justChanged), "checks running", "no check has started"},
		{after(withVerdict(verdict.Facts{}), justChanged, func(f *Facts) { f.GetsNoChecks = true }), "user no reviewer merge fix", ""},
		{after(idle, forbidden, blocked), "reviewer blocked https://link", ""},
		{after(idle, colleagues), "reviewer no reviewer", ""},
		{after(idle, blocked, justChanged, func(f *Facts) { f.Open.Rule = "not approved" }), "user blocked! https://link", "(not approved)"},
		{after(idle, blocked, autoMerge, justChanged), "unknown blocked https://link", ""},
		{after(idle, blocked, autoMerge), "user blocked! https://link", ""},
		{after(review("bob", false, "old")), "user not asked again https://link", "since the review by bob"},
		{after(approved, review("bob", false, "old"), requested), "reviewer review requested", ""},
		{after(withCheck(verdict.WasCancelled)), "user stalled https://link", ""},
		{after(withCheck(verdict.WasCancelled), closed, unwatched), "user stalled! https://link", ""},
		{after(blocked, autoMerge, closed, unwatched), "user blocked! https://link", ""},
		{after(failed, untold, idle, brokenMerge), "user broke base", "checks have failed"},
		{after(failed, brokenMerge), "agent failed", ""},

		{after(failed, untold), "user failed", `#7 "Fix it" (fix): checks have failed (test), and no mail has woken app.claude`},
		{after(conflict, untold, justRested), "user conflict!", ""},
		{after(dequeued, untold), "user dequeued", ""},
		{after(review("app[bot]", false, "abc")), "user changes requested", ""},
		{after(approved, behind, func(f *Facts) { f.Told.Update.Woke = false }), "user behind", ""},
		{after(approved, behind, func(f *Facts) { f.Told.Update.Head = "old" }), "user behind", ""},
		{after(approved, behind, idle, func(f *Facts) { f.Told.Update.At = now - 44 }), "agent behind", ""},
		{after(failed, inherited), "agent failed", ""},
		{after(rejected, inherited), "agent changes requested", ""},
		{after(failed, idle, func(f *Facts) { f.Session.HasNoHooks, f.Session.Host = true, "codex" }), "user failed! tundish init codex", ""},

		{after(stillRuns, stuck), "user stuck! https://link", "no progress in test since 07:00"},
		{after(queued, stuck), "user stuck! https://link", "the merge queue"},
		{after(autoMerge, stuck), "user stuck! https://link", "the automatic merge"},
		{after(untested, stuck), "user stuck! https://link", "trial merge"},
		{after(stillRuns, stuck, draft), "checks running", ""},
		{after(autoMerge, stuck, requested), "reviewer review requested", ""},
		{after(stillRuns, closed, outlasted, unwatched), "user stuck! https://link", ""},
		{after(stillRuns, closed, outlasted), "checks running", ""},
		{after(queued, closed, outlasted, unwatched), "merge queue queued", ""},

		{after(baseFails), "user base fails!", "as they do on main"},
		{after(baseFails, optional, func(f *Facts) { f.RequiredFailures = test }), "user base fails!", ""},
		{after(baseFails, optional, noPull), "user base fails!", ""},
		{after(baseFails, colleagues, idle), "checks base fails?", ""},
		{after(baseFails, repaired, draft), "author draft", ""},
		{after(baseFails, optional, requested), "reviewer review requested", ""},
		{after(baseFails, optional, approved), "user approved! merge fix", "approved, and only optional checks fail, as on main (test)"},
		{after(baseFails, optional, approved, func(f *Facts) { f.Verdict.Unreported = test }), "user stalled https://link", ""},
		{after(failed, optional, approved), "agent failed", ""},
		{after(baseFails, optional, repaired), "agent base repaired", ""},

		{after(approved, stacked, idle), "base stacked", "(fix into schema): #6 must be merged first"},
		{after(baseFails, stacked), "base stacked", ""},
		{after(stacked, belowUnwatched), "user stacked", ""},
		{after(stacked, belowUnwatched, idle), "user stacked!", ""},
		{after(baseFails, belowMerged), "user base ended! https://link", ""},
		{after(approved, belowMerged), "user base ended! https://link", "already been merged with #6"},
		{after(approved, func(f *Facts) { f.Open.Base, f.Open.IsIntoDefault = "dev", false }), "user ready! merge fix", "(fix into dev)"},

		{after(merged(polls.Landing{Running: test})), "checks running", ""},
		{after(merged(polls.Landing{Failed: test}), closed, folderGone), "user broke base! https://merge", "#7 (fix): main has failed since its merge (test)"},
		{after(merged(polls.Landing{Failed: test}), noPull), "nothing", ""},
		{after(merged(polls.Landing{UnreadSince: 1})), "unknown checks unseen", "cannot read"},
		{after(merged(polls.Landing{UnreadSince: 1, IsStuck: true})), "user checks unseen! https://merge", "cannot read"},
		{after(merged(polls.Landing{Waiting: test})), "user needs approval! https://merge", ""},
		{after(merged(polls.Landing{Running: test, IsStuck: true})), "user stuck! https://merge", "test on main"},
		{after(merged(polls.Landing{Running: test}), outlasted, unwatched), "user stuck! https://merge", ""},
	} {
		if w := For(c.facts); outline(w) != c.want || !strings.Contains(w.Text, c.says) {
			t.Errorf("case %d: got %q and %q, want %q and %q", i, outline(w), w.Text, c.want, c.says)
		}
	}
}

// Rules: SEE-4.8, SEE-4.11, SEE-4.14
func TestANoticeSaysWhenAndHowOftenTheUserHearsOfAWait(t *testing.T) {
	for i, c := range []struct {
		facts Facts
		want  string // the topic, the occasion and the group
		isDue bool
	}{
		{after(justRested), "no reviewer abc", false},
		{after(idle, justWorked), "no reviewer abc", true},
		{after(justRested, closed), "no reviewer abc", false},
		{after(justRested, unwatched), "no reviewer abc", false},
		{after(justRested, closed, unwatched), "no reviewer abc", true},
		{after(justRested, failed, untold), "failed abc", false},
		{after(justRested, failed, untold, closed), "failed abc", true},
		{after(justRested, approved, answered), "ready abc", true},
		{after(justRested, approved, onBranch), "ready abc", false},
		{after(idle, approved, onBranch), "ready abc", true},
		{after(idle, justWorked, expectsMail), "no reviewer abc", false},
		{after(idle, blocked), "no reviewer abc", true},
		{after(idle, answered), "no reviewer abc 5", true},
		{after(approved, blocked, answered), "blocked abc 5", true},
		{after(stillRuns, stuck), fmt.Sprint("stuck abc ", hourAgo), true},
		{after(baseFails), `base fails  red base  main ["test"]`, true},
		{after(idle, inherited), "no reviewer abc upgrade", true},
		{after(approved, inherited), "ready abc", true},
	} {
		n := For(c.facts).Notice
		if got := strings.TrimSpace(n.Topic + " " + n.Occasion + " " + n.Group); got != c.want || n.IsTooNew == c.isDue {
			t.Errorf("case %d: got %+v, want %q and %v", i, n, c.want, c.isDue)
		}
	}
}

// Rules: SEE-4.11, SEE-4.14, SEE-4.17
func TestAnAgentIsAskedOnceToUpdateItsBranch(t *testing.T) {
	asked := func(count int, at int64) change {
		return func(f *Facts) { f.Told.Update = polls.Update{Head: "old", Item: 3, Count: count, At: at} }
	}
	unread := func(f *Facts) { f.Told.Update.Item = 3 }
	onDev := func(f *Facts) { f.Branch = "dev" }
	for i, c := range []struct {
		facts     Facts
		says      string // empty for no mail
		withdraws int
	}{
		{after(untold, approved, behind), "pull request #7 (fix) cannot be merged while it is behind main. Fetch main, merge it", 0},
		{after(untold, approved, behind, func(f *Facts) { f.Open.NeedsRebase = true }), "ask your user", 0},
		{after(untold, baseFails, repaired, noPull), "a failure that fix had from main has been repaired there", 0},
		{after(untold, baseFails, repaired, onDev), "repaired", 0},
		{after(untold, baseFails, repaired, noPull, onDev), "", 0},
		{after(untold, behind, requested), "", 0},
		{after(untold, approved, behind, colleagues), "", 0},
		{after(inherited, approved, behind), "", 0},
		{after(approved, behind, unread), "", 0},
		{after(merged(polls.Landing{}), unread), "", 1},
		{after(approved, behind, asked(4, hourAgo)), "behind", 1},
		{after(approved, behind, asked(5, hourAgo)), "", 1},
		{after(approved, behind, asked(5, now-24*3600)), "behind", 1},
	} {
		news := UpdateAfter(c.facts.Summary, c.facts.Summary, forge.Look{Branch: c.facts.Branch, Time: now})
		if (len(news.Mail) == 0) != (c.says == "") || !strings.Contains(fmt.Sprint(news.Mail), c.says) || len(news.Withdraw) != c.withdraws {
			t.Errorf("case %d: got %+v", i, news)
		}
		if c.facts.Told.Update = news.Record; c.says != "" && For(c.facts).For != Agent {
			t.Errorf("case %d: the mail does not make it the agent's turn", i)
		}
	}

	firstPoll := UpdateAfter(polls.Summary{}, after(untold, approved, behind).Summary, forge.Look{Time: now})
	if len(firstPoll.Mail) != 1 || firstPoll.Record.Count != 1 {
		t.Errorf("the first poll of a branch gives %+v", firstPoll)
	}
}

// Rules: WATCH-10.11
func TestAnAnswerSaysEachFactOnce(t *testing.T) {
	f := after(baseFails, optional, approved)
	const want = "the checks here have failed only as on main: test. The failure does not block the merge. Approved by ann. " +
		"Pull request #7 waits for your user to merge it."
	if got := f.Verdict.Text("here") + ForAgent(f); got != want {
		t.Errorf("got %q", got)
	}
	for ending, f := range map[string]Facts{
		"waits for your user; you will get mail when main is repaired.": after(baseFails),
		"waits for you.": after(failed, untold),
		"waits for your user: it must be updated from its base.":      after(approved, behind, untold),
		"waits for your user: it needs the repair that main has now.": after(baseFails, repaired, untold),
		"#7 into schema waits for its base: #6 must be merged first.": after(stacked),
	} {
		if got := ForAgent(f); !strings.HasSuffix(got, ending) {
			t.Errorf("%q does not end with %q", got, ending)
		}
	}
}
