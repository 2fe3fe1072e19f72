package verdict

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/test/table"
)

func TestACancelledCheckIsLeftOutIfAnotherSpeaksForIt(t *testing.T) {
	type pair struct{ check, twin Check }
	twins := pair{
		Check{Group: "push", IsJob: true, Name: "CI / test", Outcome: WasCancelled},
		Check{Group: "pull", IsJob: true, Name: "CI / test", Outcome: Succeeded},
	}
	isListed := func(p pair) bool {
		v := Of(Facts{Checks: []Check{p.check, p.twin}})
		return slices.Contains(slices.Concat(v.Cancelled, v.Failed), p.check.Name)
	}
	row := table.Of(t, twins, isListed)
	row("its twin has passed", false, nil)
	row("it had not begun", false, func(p *pair) { p.check.IsVoid = true })
	row("it has failed", true, func(p *pair) { p.check.Outcome = HasFailed })
	row("a namesake in its own run", true, func(p *pair) { p.twin.Group = "push" })
	row("both are cancelled", true, func(p *pair) { p.twin.Outcome = WasCancelled })
	row("its twin was skipped", true, func(p *pair) { p.twin.Outcome = WasSkipped })
	row("another job", true, func(p *pair) { p.twin.Name = "CI / lint" })

	twins.check.IsVoid, twins.twin = true, Check{Group: "pull", Name: "CI", Outcome: Succeeded}
	row = table.Of(t, twins, isListed)
	row("another run of its workflow has passed", false, nil)
	row("it had begun", true, func(p *pair) { p.check.IsVoid = false })
	row("that run was skipped", true, func(p *pair) { p.twin.Outcome = WasSkipped })

	twins.twin = Check{Group: "push", Name: "CI", Outcome: AwaitsApproval}
	row = table.Of(t, twins, isListed)
	row("its run awaits approval", false, nil)
	row("it failed before that", true, func(p *pair) { p.check.Outcome = HasFailed })
	row("its run goes on", true, func(p *pair) { p.twin.Outcome = Running })
}

// Rules: WATCH-13.1
func TestAnAbsentCheckIsAwaitedOnlyWhileItCanStart(t *testing.T) {
	row := table.Of(t, Facts{Checks: []Check{job("test", Succeeded)}, AwaitsAbsent: true, AbsentMayStart: true}, func(f Facts) State { return Of(f).State })
	row("it can start", Pending, nil)
	row("it is too late", Passed, func(f *Facts) { f.AbsentMayStart = false })
	row("none is absent", Passed, func(f *Facts) { f.AwaitsAbsent = false })
	row("a conflict stops it", Incomplete, func(f *Facts) { f.Conflict = true })
	row("a conflict on GitLab does not", Pending, func(f *Facts) { f.Conflict, f.Forge = true, forges.GitLab })
	row("another check needs approval", Incomplete, func(f *Facts) { f.Checks = []Check{run(AwaitsApproval)} })
}

func TestOnlyAPassMentionsThatThereIsNoPullRequest(t *testing.T) {
	row := table.Of(t, Facts{Checks: []Check{job("test", Succeeded)}, NoPull: true}, func(f Facts) string { return Of(f).Text("here") })
	row("a pass", "the checks here have finished and passed: test. There is no pull request, so any checks that need one have not run.", nil)
	row("a failure", "the checks here have failed. Failed: test.", func(f *Facts) { f.Checks = []Check{job("test", HasFailed)} })
}

func TestEachCheckIsListedOnceWithItsServicesWords(t *testing.T) {
	cla := Check{Group: "cla", Name: "cla", Outcome: AwaitsApproval, Says: "Not signed."}
	v := Of(Facts{Checks: []Check{cla, cla, run(AwaitsApproval), job("deploy", AwaitsApproval), {Name: "audit", Outcome: Succeeded, OnBase: true}}})
	if want := ` Waiting for a person's approval: cla, CI, deploy. cla says: "Not signed". Succeeded: audit.`; v.Reasons() != want {
		t.Errorf("got %q, want %q", v.Reasons(), want)
	}
}

func TestAVerdictIsFinishedOnceNothingRunsOrIsExpected(t *testing.T) {
	row := table.Of(t, Verdict{State: Failed}, Verdict.IsFinished)
	row("failed", true, nil)
	row("another check runs", false, func(v *Verdict) { v.Running = []string{"e2e"} })
	row("a check is expected", false, func(v *Verdict) { v.State = Pending })
}

func TestAVerdictLooksCleanIfOnlyTheTokenKeepsItFromPassing(t *testing.T) {
	row := table.Of(t, Verdict{State: Incomplete, Hidden: true, Succeeded: []string{"test"}}, Verdict.LooksClean)
	row("hidden checks", true, nil)
	row("no visible pass", false, func(v *Verdict) { v.Succeeded = nil })
	row("a conflict", false, func(v *Verdict) { v.Conflict = true })
	row("a cancelled check", false, func(v *Verdict) { v.Cancelled = []string{"e2e"} })
	row("a failure", false, func(v *Verdict) { v.State = Failed })
}

func TestFurtherChecksAreExpectedOnlyForAReason(t *testing.T) {
	row := table.Of(t, Verdict{Succeeded: []string{"test"}}, Verdict.MayGainChecks)
	row("a pass", false, nil)
	row("no result", true, func(v *Verdict) { v.Succeeded = nil })
	row("an untested merge", true, func(v *Verdict) { v.MergeUnknown = true })
	row("an absent check", true, func(v *Verdict) { v.AwaitsAbsent = true })
	row("a required check", true, func(v *Verdict) { v.Unreported = []string{"e2e"} })
	row("an absent check that a conflict stops", false, func(v *Verdict) { v.AwaitsAbsent, v.Conflict = true, true })
}

// Rules: WATCH-5.5
func TestADescriptionShowsWhetherACheckWaitsForAPerson(t *testing.T) {
	for description, want := range map[string]bool{"Your job is On Hold": true, "Not mergeable. Needs lgtm label.": true, "Not mergeable. Retesting: e2e": false, "": false} {
		if got := WaitsForPerson(description); got != want {
			t.Errorf("%q: got %t", description, got)
		}
	}
}

// Rules: WATCH-5.8
func TestUnreadChecksAreNeitherFinishedNorClean(t *testing.T) {
	if v := (Verdict{State: Incomplete, Succeeded: []string{"test"}, Unread: true}); v.IsFinished() || v.LooksClean() {
		t.Errorf("finished: %t, clean: %t", v.IsFinished(), v.LooksClean())
	}
}

func TestAFailureIsCalledHarmlessOnlyIfTheRequirementsAreKnown(t *testing.T) {
	type rules struct {
		required []string
		isKnown  bool
	}
	failed := []string{"test", "lint"}
	row := table.Of(t, rules{isKnown: true}, func(r rules) string { return BlockingText(failed, r.required, r.isKnown) })
	row("none is required", "The failure does not block the merge.", nil)
	row("unknown", "It is unknown whether the failure blocks the merge.", func(r *rules) { r.isKnown = false })
	row("one is", "The failure of test blocks the merge.", func(r *rules) { r.required = failed[:1] })
	row("both are", "The failure blocks the merge.", func(r *rules) { r.required = failed })
}

func TestAPullRequestBelowIsOpenUntilItIsClosed(t *testing.T) {
	row := table.Of(t, Below{Pull: 6}, Below.IsOpen)
	row("open", true, nil)
	row("closed", false, func(b *Below) { b.IsClosed = true })
	row("none", false, func(b *Below) { b.Pull = 0 })
}
