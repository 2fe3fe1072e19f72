package waiting

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
	"github.com/tundish-go/tundish/internal/test/table"
)

func unpushed(f *Facts)     { f.Local.Unpushed = "0123456789" }
func oldChecks(f *Facts)    { f.Open.HasOldChecks = true }
func works(f *Facts)        { f.Session.IsBusy = true }
func justReviewed(f *Facts) { f.Open.Since = now - 19 }

func all(changes ...change) change {
	return func(f *Facts) {
		for _, apply := range changes {
			apply(f)
		}
	}
}

// Rules: SEE-9.1, SEE-9.2, SEE-9.3, SEE-9.4, SEE-9.5, SEE-9.6, SEE-9.7
func TestAMergeIsOfferedOnlyOnEvidence(t *testing.T) {
	const offered, working = "user ready! merge fix", "agent working"
	movedOn := func(f *Facts) { f.Session.IsOnBranch = false }
	unstable := func(f *Facts) { f.Open.IsUnstable = true }
	row := table.Of(t, after(approved, idle, onBranch), func(f Facts) string {
		w := For(f)
		if w.OffersMerge != (w.Command == f.MergeCommand) {
			t.Errorf("the offer and the command differ in %+v", w)
		}
		return outline(w)
	})
	row("its agent rests", offered, nil)
	row("it works", working, works)
	row("on one without a reviewer", working, all(works, func(f *Facts) { f.Open.Reviews = nil }))
	row("on a colleague's", "author ready", all(works, colleagues))
	row("on its next branch", offered, all(works, movedOn))
	row("mail is about to wake it", working, all(expectsMail, justWorked))
	row("but has not for ten minutes", offered, expectsMail)
	row("it has yet to read a review", working, justReviewed)
	row("also on its next branch", working, all(justReviewed, works, movedOn, func(f *Facts) { f.Session.ActiveAt = now }))
	row("after 20 seconds", offered, func(f *Facts) { f.Open.Since = now - 20 })
	row("it has read the review", offered, all(justReviewed, func(f *Facts) { f.Session.ActiveAt = now - 19 }))
	row("the review has woken nobody", offered, all(justReviewed, untold))
	row("it cannot be woken", offered, all(justReviewed, asleep))
	row("it is closed", offered, all(justReviewed, closed))
	row("its worktree is gone", offered, all(closed, folderGone))
	row("another agent works there", working, func(f *Facts) { f.Local.Coworker = "app.codex" })

	row("a commit is not pushed", "user unpushed!", unpushed)
	row("by a closed agent", "user unpushed! resume it", all(unpushed, closed))
	row("by one that still works", working, all(unpushed, works))

	row("its base was changed", "user base changed! merge fix", oldChecks)
	row("just now", "checks running", all(oldChecks, justChanged))
	row("a hidden check has not passed", "user hidden check! https://link", unstable)
	row("it may still run", "checks running", all(unstable, justChanged))
	row("a visible one explains that", "user approved! merge fix", all(unstable, baseFails, optional))
	row("a check waits for a colleague's stack", "user stacked!", func(f *Facts) { f.Verdict.AwaitsStack = []string{"Graphite"} })

	updated := func(f *Facts) { f.UpdatedFrom, f.WorkSince, f.HeadSince = []string{"old"}, hourAgo, hourAgo+120 }
	row("an update has followed an objection", "user changes requested!", all(review("bob", false, "old"), updated))
	row("that names no commit", "user changes requested!", all(review("bob", false, ""), updated))
}

// Rules: SEE-9.1, SEE-9.3, SEE-9.5
func TestAnOfferSaysWhatIsMissingOrUnseen(t *testing.T) {
	for _, c := range []struct {
		change          change
		toUser, toAgent string
	}{
		{unpushed, "approved, but the commit 0123456 is not pushed", "waits for you: approved, but the commit 0123456 is not pushed."},
		{oldChecks, "approved, but no check has run since its base became main", "to merge it, but no check has run since its base became main."},
		{func(f *Facts) { f.Local.IsUnread = true }, "green; tundish cannot see whether all commits are pushed", "to merge it."},
		{all(works, onBranch, justReviewed), "approved, but app.claude still works on it", "to merge it."},
	} {
		f := after(approved, idle, c.change)
		if toUser, toAgent := For(f).Text, ForAgent(f); !strings.HasSuffix(toUser, c.toUser) || !strings.HasSuffix(toAgent, c.toAgent) {
			t.Errorf("got %q and %q, want %q and %q", toUser, toAgent, c.toUser, c.toAgent)
		}
	}
}

// Rules: SEE-10.4
func TestARedBaseNamesTheCommitsThatMayHaveBrokenIt(t *testing.T) {
	landing := func(pull int, commit, suspects string) polls.Landing {
		return polls.Landing{Pull: pull, Base: "main", Commit: commit, Failed: []string{"test"}, Suspects: strings.Fields(suspects)}
	}
	for want, landings := range map[string][]polls.Landing{
		"#7 (fix): main has failed since its merge (test)":                                              {landing(7, "m", "m")},
		"main of me/app has failed since your push of m (test)":                                         {landing(0, "m", "m")},
		"main of me/app has failed since one of a, m (#6), n (#7) (test)":                               {landing(6, "m", "a m n"), landing(7, "n", "a m n")},
		"main of me/app has failed since one of 6 commits from a to e, among them m (your push) (test)": {landing(0, "m", "a b m c d e")},
	} {
		f := green()
		f.RepoName, f.Landings, f.Merge = "me/app", landings, landings[len(landings)-1]
		blocked := after(baseFails, func(other *Facts) { other.Landings = landings })
		if w := ForMerge(f); w.Text != want || w.Notice.Group != For(blocked).Notice.Group {
			t.Errorf("got %+v, want %q and the group of a branch that it blocks", w, want)
		}
	}
}
