package verdict

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func job(name string, outcome Outcome) Check {
	return Check{Group: "ci", IsJob: true, Name: name, Outcome: outcome}
}

func run(outcome Outcome) Check { return Check{Group: "ci", Name: "CI", Outcome: outcome} }

// Rules: WATCH-13.1, WATCH-13.4
func TestVerdictNamesItsReasons(t *testing.T) {
	green := []Check{run(Succeeded), job("test", Succeeded)}
	shared := Check{Group: "audit", Name: "audit", Outcome: HasFailed, OnBase: true}
	for name, c := range map[string]struct {
		facts        Facts
		state        State
		text, caveat string
	}{
		"green": {Facts{Checks: green}, Passed, "all checks here have finished and passed: test.", ""},
		"a skipped job": {
			Facts{Checks: append(green, job("deploy", WasSkipped))}, Passed,
			"the checks that ran here have finished and passed: test. Skipped: deploy.", "1 skipped",
		},
		"a failure that is allowed": {
			Facts{Checks: append(green, job("audit", WasTolerated)), FailedBefore: []string{"audit"}}, Passed,
			"the checks that ran here have finished and passed: test. Failed, but allowed to: audit.", "1 allowed to fail",
		},
		"skipped for the push, green for the pull request": {
			Facts{Checks: append(green, Check{Group: "push", Name: "test", Outcome: WasSkipped})}, Passed, "all checks here have finished and passed: test.", "",
		},
		"a green run of skipped jobs": {Facts{Checks: []Check{run(Succeeded), job("test", WasSkipped)}}, None, "no check has run here. Skipped: test.", ""},
		"a run between two jobs": {
			Facts{Checks: []Check{run(Running), job("build", Succeeded)}}, Pending, "the checks here have not finished. Running: CI. Succeeded: build.", "",
		},
		"an absent check may start": {
			Facts{Checks: green, Absent: []string{"Slow"}, AwaitsAbsent: true, AbsentMayStart: true}, Pending,
			"the checks here have not finished. Succeeded: test. Not started, unlike on an earlier commit: Slow.", "",
		},
		"an absent check has had its time": {
			Facts{Checks: green, Absent: []string{"Slow"}}, Passed,
			"the checks that ran here have finished and passed: test. Not started, unlike on an earlier commit: Slow.", "1 skipped",
		},
		"an approval": {
			Facts{Checks: []Check{run(AwaitsApproval), job("deploy", WasCancelled)}}, Incomplete,
			"the checks here cannot finish without approval, so tell your user. Waiting for a person's approval: CI.", "approval needed",
		},
		"a required check": {
			Facts{Checks: green, Unreported: []string{"e2e"}}, Incomplete,
			"nothing has failed here, but the result is incomplete. Succeeded: test. Required, but not reported: e2e.", "1 required but missing",
		},
		"only the base's failure": {
			Facts{Checks: append(green, shared), Base: "main"}, Failed,
			"the checks here have failed only as on main: audit. Succeeded: test.", "as on the base branch",
		},
		"an own failure too": {
			Facts{Checks: []Check{job("test", HasFailed), shared}, Base: "main"}, Failed, "the checks here have failed. Failed: test. Failed on main too: audit.", "",
		},
		"a name that ends the sentence": {
			Facts{Checks: []Check{job("a. Succeeded: b", HasFailed)}}, Failed, `the checks here have failed. Failed: "a. Succeeded: b".`, "",
		},
		"many names": {
			Facts{Checks: green, Unreported: strings.Fields("a b c d e f g")}, Incomplete,
			"nothing has failed here, but the result is incomplete. Succeeded: test. Required, but not reported: a, b, c, d, e, and 2 more.", "7 required but missing",
		},
	} {
		if v := Of(c.facts); v.State != c.state || v.Text("here") != c.text || v.Caveat() != c.caveat {
			t.Errorf("%s: got %s (%s): %s", name, v.State, v.Caveat(), v.Text("here"))
		}
	}
}

func randomFacts(rng *rand.Rand) Facts {
	seldom := func() bool { return rng.IntN(8) == 0 }
	facts := Facts{Hidden: seldom(), Conflict: seldom(), MergeUnknown: seldom(), AbsentMayStart: seldom(), Base: "main"}
	if seldom() {
		facts.Absent, facts.AwaitsAbsent = []string{"absent"}, true
	}
	if seldom() {
		facts.Unreported = []string{"required"}
	}
	for range rng.IntN(6) {
		check := Check{
			Group: fmt.Sprint(rng.IntN(3)), IsJob: rng.IntN(2) == 0, Name: fmt.Sprint("check", rng.IntN(4)),
			Outcome: Succeeded, OnBase: seldom(),
		}
		if rng.IntN(3) == 0 {
			check.Outcome = Outcome(rng.IntN(int(HasFailed) + 1))
		}
		facts.Checks = append(facts.Checks, check)
	}
	return facts
}

// Rules: WATCH-13.1, WATCH-13.2, WATCH-13.3, WATCH-13.4
func TestPassNeedsEvidence(t *testing.T) {
	rng, seen := rand.New(rand.NewPCG(47, 1)), map[State]int{}
	for range 50_000 {
		facts := randomFacts(rng)
		has := func(outcomes ...Outcome) bool {
			return slices.ContainsFunc(facts.Checks, func(c Check) bool { return slices.Contains(outcomes, c.Outcome) })
		}
		v := Of(facts)
		seen[v.State]++

		isCancelled := slices.ContainsFunc(facts.Checks, func(c Check) bool {
			hasSucceeded := func(twin Check) bool {
				return twin.Group != c.Group && twin.Name == c.Name && twin.Outcome == Succeeded
			}
			speaksForIt := func(job Check) bool {
				return !c.IsJob && job.IsJob && job.Group == c.Group && job.Outcome == WasCancelled
			}
			return c.Outcome == WasCancelled && !slices.ContainsFunc(facts.Checks, speaksForIt) && !slices.ContainsFunc(facts.Checks, hasSucceeded)
		})
		hasObstacle := has(Running, AwaitsApproval, HasFailed) || isCancelled || facts.Hidden || facts.Conflict || facts.Unreported != nil ||
			facts.Absent != nil && facts.AbsentMayStart
		switch text := v.Text("here"); {
		case v.State == Passed && (hasObstacle || !has(Succeeded)):
			t.Fatalf("a false pass: %+v", facts)
		case v.State != Passed && !hasObstacle && len(v.Succeeded) > 0:
			t.Fatalf("no pass, and no reason: %+v", facts)
		case (v.State == Failed) != has(HasFailed):
			t.Fatalf("the verdict is %s: %+v", v.State, facts)
		case strings.Contains(text, "passed") != (v.State == Passed), strings.Contains(text, "\n"):
			t.Fatalf("the verdict is %s, and the text: %s", v.State, text)
		case v.State == Incomplete && v.Caveat() == "":
			t.Fatalf("an incomplete verdict gives no reason: %+v", facts)
		}

		rng.Shuffle(len(facts.Checks), func(i, j int) { facts.Checks[i], facts.Checks[j] = facts.Checks[j], facts.Checks[i] })
		if Of(facts).State != v.State {
			t.Fatalf("the order of the checks counts: %+v", facts)
		}
	}
	if len(seen) != 5 {
		t.Errorf("some state never came: %v", seen)
	}
}
