package tasks

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/internal/domain/tracking"
)

// Rules: TASK-3.6
func TestAmbiguousTitles(t *testing.T) {
	for name, c := range map[string]struct {
		done, file string
		want       []string
	}{
		"each title once":      {"", "[ ] a\n[ ] b\n[ ] a\n[ ] c\n[ ] b\n[ ] a", []string{"a", "b"}},
		"above a ticked one":   {"[ ] a", "[ ] a\n[x] a", []string{"a"}},
		"below a ticked one":   {"[ ] a", "[x] a\n[ ] a", []string{"a"}},
		"beside a done one":    {"[ ] a", "[ ] a\n[ ] a", []string{"a"}},
		"all done":             {"[ ] a\n[ ] a", "[ ] a\n[ ] a", nil},
		"all ticked":           {"", "[x] a\n[x] a", nil},
		"under other headings": {"", "# A\n[ ] a\n# B\n[ ] a", nil},
		"with other details":   {"", "[ ] a\n  one\n[ ] a\n  two", nil},
		"in a plain file":      {"", "a\na", nil},
	} {
		var q queue
		q.sync(parse(t, c.done))
		for i := range q.jobs {
			q.jobs[i].State = tracking.Done
		}
		list := parse(t, c.file)
		if got := AmbiguousTitles(list, q.sync(list)); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// Of two tasks with the same title, the first is done and the second waits.
// Rules: TASK-3.1, TASK-3.4
func TestTickOfADoneTaskSparesItsDuplicate(t *testing.T) {
	const together, apart = "[ ] a\n[ ] a", "# A\n[ ] a\n# B\n[ ] a"
	for name, c := range map[string]struct {
		before, after string
		isKept        bool
	}{
		"the first is ticked":           {together, "[x] a\n[ ] a", true},
		"the first gets a remark":       {together, "[x] a (12 pass)\n[ ] a", true},
		"the first is struck through":   {together, "[x] ~~a~~\n[ ] a", true},
		"the first is moved":            {together, "[ ] a\n# Done\n[x] a", true},
		"moved with a remark":           {together, "[ ] a\n# Done\n[x] a (12 pass)", true},
		"the first, under new headings": {apart, "# C\n[x] ~~a~~\n# D\n[ ] a", true},
		"a similar task is deleted":     {"[x] a: b\n" + together, "[x] a\n[ ] a", true},

		"the second is ticked":           {together, "[ ] a\n[x] a", false},
		"the second gets a remark":       {together, "[ ] a\n[x] a (not needed)", false},
		"the second gets more words":     {"[x] a: b\n" + together, "[x] a: b\n[ ] a\n[x] a not needed", false},
		"the second, under new headings": {apart, "# C\n[ ] a\n# D\n[x] a", false},
		"the second, by its section":     {apart, "# Done\n[x] a\n# A\n[ ] a", false},
		"the second, by its details":     {"[ ] a\n  one\n[ ] a\n  two", "[ ] a\n  one\n# Done\n[x] a\n  two", false},
		"the second, after an old tick":  {"[x] a b\n" + together, "[x] a b\n[ ] a\n[x] a (not needed)", false},
		"the second, like an old tick":   {together + "\n# Done\n[x] a (done)", "[ ] a\n[x] a (done)\n# Done\n[x] a (done)", false},
		"the second, after another tick": {together, "[x] b\n[ ] a\n[x] ~~a~~", false},
	} {
		var q queue
		before, after := parse(t, c.before), parse(t, c.after)
		q.sync(before)
		q.jobs[0].State = tracking.Done
		if isTicked := NewTicks(before.Tasks, after.Tasks, q.jobs).Has(2, "a"); isTicked == c.isKept {
			t.Errorf("%s: during a run, the second job is ticked: %t", name, isTicked)
		}
		plan := q.sync(after)
		isKept := slices.ContainsFunc(plan, func(step Step) bool { return step.Job == 2 && step.Status == Waiting })
		if isKept != c.isKept || plan.Count(New, Edited) > 0 {
			t.Errorf("%s: a start plans %+v", name, []Step(plan))
		}
	}
}

// Rules: TASK-3.4
func TestOldTickCancelsNoDuplicateDuringARun(t *testing.T) {
	atStart := parse(t, "[ ] a\n[ ] a\n[x] a b")
	for _, now := range []string{"[x] a (12 pass)\n[ ] a\n[x] a b", "[ ] a\n[x] a b\n# Done\n[x] a"} {
		var q queue
		q.sync(atStart)
		q.jobs[0].State = tracking.Done
		if NewTicks(atStart.Tasks, parse(t, now).Tasks, q.jobs).Has(2, "a") {
			t.Errorf("%q: the second job counts as ticked", now)
		}
	}
}

// Of three tasks with the same title, the outer ones are ticked with a remark.
// Rules: TASK-3.1
func TestDuplicateBetweenTicksKeepsItsJob(t *testing.T) {
	for _, c := range []struct {
		second, third tracking.State
		want          Status
	}{
		{tracking.Dead, tracking.Done, Dead},
		{tracking.Waiting, tracking.Done, Waiting},
		{tracking.Done, tracking.Waiting, Done},
	} {
		var q queue
		q.sync(parse(t, "[ ] a\n[ ] a\n[ ] a"))
		q.jobs[0].State, q.jobs[1].State, q.jobs[2].State = tracking.Done, c.second, c.third
		for start := range 2 {
			if plan := q.sync(parse(t, "[x] a (ok)\n[ ] a\n[x] a (ok)")); plan[0].Status != c.want {
				t.Errorf("after %s and %s, start %d plans %+v", c.second, c.third, start+1, []Step(plan))
			}
		}
	}
}

// Rules: TASK-3.1
func TestEditedDuplicateOfADoneTaskGetsANewJob(t *testing.T) {
	var q queue
	q.sync(parse(t, "[ ] a\n[ ] a"))
	q.jobs[0].State = tracking.Done
	if plan := q.sync(parse(t, "[x] a (done)\n[ ] a\n  note")); len(plan) != 1 || plan[0].Status != Edited {
		t.Errorf("got %+v", []Step(plan))
	}
}

// Rules: TASK-3.3
func TestSecondStartKeepsTheJobsOfManyDuplicates(t *testing.T) {
	var q queue
	q.sync(parse(t, "[ ] a\n[x] a\n[ ] a\n[ ] a\n[ ] a"))
	q.jobs[0].State, q.jobs[1].State = tracking.Done, tracking.Done
	edited := parse(t, "[x] a\n[ ] a\n[x] a (done)\n[ ] a\n  note")
	q.sync(edited)
	if plan := q.sync(edited); plan.Count(Waiting, Done) != len(plan) {
		t.Errorf("got %+v", []Step(plan))
	}
}

// A cancelled job is gone at the next start, so the first must not rely on it.
// Rules: TASK-3.3
func TestSecondStartAgreesAfterADuplicateWasCancelled(t *testing.T) {
	var q queue
	q.sync(parse(t, "[ ] a\n[ ] a\n[ ] a"))
	q.jobs[0].State = tracking.Done
	edited := parse(t, "[x] a (ok)\n[ ] a\n[x] a (no need)")
	first, second := q.sync(edited), q.sync(edited)
	if !slices.Equal(first[:1], second) {
		t.Errorf("got %+v, and then %+v", []Step(first), []Step(second))
	}
}
