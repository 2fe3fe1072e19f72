package verdict

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WATCH-5.2
func TestTheNewestRunWithAResultLeads(t *testing.T) {
	for name, c := range map[string]struct {
		older, newer Outcome
		lead         int
	}{
		"a pass after a failure":      {HasFailed, Succeeded, 1},
		"a pass beside a running one": {Running, Succeeded, 0},
		"skipped after a failure":     {HasFailed, WasSkipped, 0},
		"skipped twice":               {WasSkipped, WasSkipped, 1},
		"cancelled after a failure":   {HasFailed, WasCancelled, 0},
		"cancelled after a pass":      {Succeeded, WasCancelled, 0},
		"cancelled after a skip":      {WasSkipped, WasCancelled, 1},
	} {
		if lead, _ := Standing([]Run{{Outcome: c.older}, {Outcome: c.newer}}); lead != c.lead {
			t.Errorf("%s: run %d leads", name, lead)
		}
	}
}

// Rules: WATCH-5.2
func TestAJobStandsUntilALaterRunTakesItsPlace(t *testing.T) {
	type twoRuns struct {
		older, newer Job
		newerRun     Outcome
	}
	cancelled := twoRuns{Job{Key: "1", Name: "test", Outcome: WasCancelled, HasBegun: true}, Job{Key: "1", Name: "test", Outcome: WasSkipped}, Succeeded}
	olderStands := func(r twoRuns) bool {
		_, jobs := Standing([]Run{{Outcome: r.older.Outcome, Jobs: []Job{r.older}}, {Outcome: r.newerRun, Jobs: []Job{r.newer}}})
		return slices.Contains(jobs, JobIndex{Run: 0, Job: 0})
	}
	row := table.Of(t, cancelled, olderStands)
	row("cancelled, then skipped", true, nil)
	row("cancelled before it began, then skipped", false, func(r *twoRuns) { r.older.HasBegun, r.newerRun = false, WasSkipped })
	row("failed without a step, then skipped", true, func(r *twoRuns) { r.older.Outcome, r.older.HasBegun = HasFailed, false })
	row("failed, then passed", false, func(r *twoRuns) { r.older.Outcome, r.newer.Outcome = HasFailed, Succeeded })

	cancelled.newer.Key = "2"
	row = table.Of(t, cancelled, olderStands)
	row("its matrix is skipped", true, func(r *twoRuns) { r.older.Name = "test (linux)" })
	row("its caller is skipped", true, func(r *twoRuns) { r.older.Name = "test / unit" })
	row("its matrix has run", false, func(r *twoRuns) { r.older.Name, r.newer.Outcome = "test (linux)", Succeeded })
	row("the later run lacks it", false, func(r *twoRuns) { r.newer.Name = "lint" })
	row("a skipped run lacks it", true, func(r *twoRuns) { r.newer.Name, r.newerRun = "lint", WasSkipped })
	row("the later run lacks a failed job", true, func(r *twoRuns) { r.newer.Name, r.older.Outcome = "lint", HasFailed })
	row("it was skipped itself", false, func(r *twoRuns) { r.older.Outcome = WasSkipped })
}
