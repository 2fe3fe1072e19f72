package forge

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// defaultStartSeconds is how long a workflow may take to appear after a push.
const defaultStartSeconds = 5 * 60

// computeVerdict collects the facts about the head commit of a poll, and passes them to
// [verdict.Of]. The poll's failures must already be recorded in b. pulls is the state of the pull
// requests before the poll.
func (b *buildState) computeVerdict(look Look, pulls map[int64]pullState) verdict.Verdict {
	if look.Head == "" {
		return verdict.Verdict{}
	}
	facts := verdict.Facts{Hidden: look.Details.Hidden, Unreported: look.Details.Unreported}
	for _, p := range look.Pulls {
		conflict := p.hasConflict(pulls[p.ID])
		isTesting := !p.Closed && p.Mergeable == Undecided && !conflict
		facts.Conflict = facts.Conflict || conflict
		facts.MergeUnknown = facts.MergeUnknown || isTesting
	}

	listed := map[string]bool{}
	for _, check := range look.Checks {
		listed[check.Group] = true
		shared := b.Shared[check.id()]
		if shared.Holds && check.Result == Red {
			facts.Base = shared.Base
		}
		facts.Checks = append(facts.Checks, verdict.Check{
			Group: check.Group, IsJob: check.Key != "", Name: check.Name,
			Outcome: check.outcome(), Unprompted: check.Unprompted, OnBase: shared.Holds,
		})
	}
	for _, id := range slices.Sorted(maps.Keys(b.Reported)) {
		if group, _, _ := strings.Cut(id, "\n"); !listed[group] { // a red group can be missing from one response; see stillRed
			listed[group] = true
			facts.Checks = append(facts.Checks, verdict.Check{
				Group:   group,
				Name:    "a check that is no longer listed",
				Outcome: verdict.HasFailed,
			})
		}
	}

	facts.Absent = b.absentChecks(look, listed)
	facts.AbsentMayStart = facts.MergeUnknown || look.Time-b.Pushed < cmp.Or(look.Details.StartSeconds, defaultStartSeconds)
	return verdict.Of(facts)
}

// absentChecks returns the names of the checks that earlier commits had, but the head does not have
// yet. If the verdict ignored these checks, a quick check could make a commit pass before a slow or
// broken check has appeared. listed is the set of groups that the head has.
func (b *buildState) absentChecks(look Look, listed map[string]bool) (names []string) {
	expected := slices.Collect(maps.Keys(look.Details.PreviousGroups))
	if len(b.Reported) == 0 { // while some check stays red, Broken is never cleared and may be stale
		expected = append(expected, b.Broken...)
	}
	for _, group := range expected {
		if !listed[group] {
			names = append(names, cmp.Or(look.Details.PreviousGroups[group], "a check whose name is not known"))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (c Check) outcome() verdict.Outcome {
	switch {
	case c.Result == Red:
		return verdict.HasFailed
	case c.Result == Green:
		return verdict.Succeeded
	case c.Result == Skipped:
		return verdict.WasSkipped
	case c.Held:
		return verdict.AwaitsApproval
	case c.Stopped:
		return verdict.WasCancelled
	}
	return verdict.Running
}

// recoveryMail returns the mail that says that the failures are over. The boolean is false if the
// verdict does not justify such a mail. If the token cannot see all checks, the mail has the kind
// "unconfirmed" rather than "passed".
func (l Look) recoveryMail(v verdict.Verdict) (Mail, bool) {
	switch {
	case v.State == verdict.Passed && v.Doubts() == "":
		return l.mail("passed", l.URL, false, "all checks passed "+l.place()+"."), true
	case v.State == verdict.Passed:
		return l.mail("passed", l.URL, false, v.Text(l.place())), true
	case v.LooksClean() && len(v.Background) == 0:
		return l.mail("unconfirmed", l.URL, false, v.Text(l.place())), true
	}
	return Mail{}, false
}
