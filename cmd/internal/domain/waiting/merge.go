package waiting

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
	"github.com/tundish-go/tundish/domain/quote"
)

const maxSuspects = 5 // how many commits an entry lists one by one

// ForMerge returns what the landing f.Merge waits for. That is never an agent, which would have to
// push to the base (SEE-10). [For] returns the same wait, unless the branch has new work.
func ForMerge(f Facts) Wait {
	merge, base := f.Merge, quote.Name(f.Merge.Base)
	w := Wait{For: User, Since: merge.Since, Commit: merge.Commit, Label: "merged", Link: f.MergeLink}
	isAboutMerge := true
	switch {
	case len(merge.Failed) > 0:
		w.Reason, w.Since, w.Excerpt, w.Notice.Group = BrokeBase, merge.At, merge.Excerpt, f.groupOf(merge)
		w.Why, w.Advice, isAboutMerge = f.redBaseWords()
	case len(merge.Waiting) > 0:
		w.Reason, w.Why, w.Advice = NeedsApproval, "a person must approve "+listOf(merge.Waiting)+" on "+base, "to approve it"
	case merge.UnreadSince != 0:
		w.Reason, w.Why, w.Advice = ChecksUnseen, "tundish cannot read the checks of its merge on "+base, "to see them"
		if !merge.IsStuck {
			w.For, w.Advice = Unknown, ""
		}
	case len(merge.Running) == 0:
		return Wait{For: Nothing}
	case merge.IsStuck || f.isGivenUp():
		w.Reason, w.Why, w.Advice = Stuck, f.stuckWords(listOf(merge.Running)+" on "+base, merge.Since), "to see why"
	default:
		w.For, w.Reason, w.Why = Checks, Running, "the checks of its merge are running on "+base
	}

	w.Text, w.Entry, w.IsUnderWay = w.Why, w.Why, f.isUnderWay(w)
	if isAboutMerge {
		w.Text = f.pullSubject(merge.Pull, merge.Title, "") + ": " + w.Why
		w.Entry = f.entryOf(w.Text, merge.Title)
	}
	if w.For == User {
		w.IsListed, w.Notifies, w.Command = true, true, w.Link
		w.Notice.Topic, w.Notice.Occasion = string(w.Reason), w.Commit
	}
	return w
}

// redBaseWords returns the Why and the Advice for all that the user's landings may have broken on the base of f.Merge
// (SEE-10.4). If only that merge can be the cause, the Why follows its name. Otherwise it is a whole sentence.
func (f Facts) redBaseWords() (why, advice string, isAboutMerge bool) {
	var failed, suspects []string
	for _, landing := range append(f.redLandings(f.Merge.Base), f.Merge) {
		failed = appendNew(failed, landing.Failed...)
		suspects = appendNew(appendNew(suspects, landing.Suspects...), landing.Commit)
	}
	base, checks := quote.Name(f.Merge.Base), " ("+listOf(failed)+")"
	start := base + " of " + f.RepoName + " has failed since "
	switch {
	case len(suspects) > 1:
		return start + f.suspectWords(suspects) + checks, "find the cause, and fix or revert it", false
	case f.Merge.Pull == 0:
		return start + "your push of " + shortCommit(f.Merge.Commit) + checks, "if it is the cause, fix or revert it", false
	}
	return base + " has failed since its merge" + checks, "if it is the cause, fix or revert it", true
}

// suspectWords names several commits of a base, the oldest first, and says which are the user's.
func (f Facts) suspectWords(commits []string) string {
	var all, own []string
	for _, commit := range commits {
		name := shortCommit(commit)
		landings := append([]polls.Landing{f.Merge}, f.Landings...)
		if i := slices.IndexFunc(landings, func(l polls.Landing) bool { return l.Commit == commit }); i >= 0 {
			name += " (" + f.landingName(landings[i]) + ")"
			own = append(own, name)
		}
		all = append(all, name)
	}
	if len(all) <= maxSuspects {
		return "one of " + strings.Join(all, ", ")
	}
	first, last := shortCommit(commits[0]), shortCommit(commits[len(commits)-1])
	return fmt.Sprintf("one of %d commits from %s to %s, among them %s", len(all), first, last, strings.Join(own[:min(len(own), maxSuspects)], ", "))
}

func (f Facts) landingName(landing polls.Landing) string {
	if landing.Pull == 0 {
		return "your push"
	}
	return f.forge().Number(landing.Pull)
}

// redLandings returns those of f.Landings that may have broken a base.
func (f Facts) redLandings(base string) []polls.Landing {
	return slices.DeleteFunc(slices.Clone(f.Landings), func(l polls.Landing) bool { return l.Base != base || len(l.Failed) == 0 })
}

// groupOf returns the Notice.Group of all waits that the failure after a landing has caused.
func (f Facts) groupOf(landing polls.Landing) string {
	return fmt.Sprint("red base ", f.Repo, " ", landing.Base, " ", landing.FirstFailure())
}

// redBaseGroup returns the Notice.Group of all branches that the same failure of their base holds up.
func (f Facts) redBaseGroup() string {
	v := f.Verdict
	failed := polls.JobNames(v.FailedOnBase)
	for _, landing := range f.redLandings(v.Base) {
		if slices.ContainsFunc(polls.JobNames(landing.Failed), func(name string) bool { return slices.Contains(failed, name) }) {
			return f.groupOf(landing)
		}
	}
	return fmt.Sprintf("red base %s %s %q%s", f.Repo, v.Base, failed, v.BaseRelapse)
}

func appendNew(list []string, more ...string) []string {
	for _, entry := range more {
		if !slices.Contains(list, entry) {
			list = append(list, entry)
		}
	}
	return list
}
