package tasks

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/jobs"
)

// queue applies plans.
type queue struct {
	jobs   []Job
	lastID int64
}

func (q *queue) sync(list List) Plan {
	plan := Compare(list.Tasks, q.jobs)
	for _, step := range plan {
		q.jobs = slices.DeleteFunc(q.jobs, func(job Job) bool { return step.Status.Cancels() && job.ID == step.Job })
		if step.Status.Publishes() {
			q.lastID++
			payload := []byte(domain.JSON(list.JobText(step.Task, "TODO.md")))
			q.jobs = append(q.jobs, Job{ID: q.lastID, Key: step.Task.Key, Number: NumberOfJob(payload), State: jobs.Waiting})
		}
	}
	return plan
}

// Rules: TASK-3.1, TASK-3.2
func TestPlanAfterAnEdit(t *testing.T) {
	const four, states = "[ ] a\n[ ] b\n[ ] c\n[ ] d\n", "done running retrying dead"
	for name, c := range map[string]struct{ before, states, after, want string }{
		"unchanged":                {four, states, "[ ] e\n" + four, "new:0 done:1 running:2 waiting:3 dead:4"},
		"edited below":             {four, states, strings.ReplaceAll(four, "\n", "\n  note\n"), "done:1 running:2 edited:3 edited:4"},
		"ticked":                   {four, states, strings.ReplaceAll(four, "[ ]", "[x]"), "ticked:3 ticked:4"},
		"removed":                  {four, states, "", "removed:3 removed:4"},
		"passed by seek":           {"a", "skipped", "a", "edited:1"},
		"reformatted":              {"1. a b", "done", "# H\n* [ ]  a   b ", "done:1"},
		"equal lines":              {"- a\n- a", "done waiting", "- a\n- a\n- a", "done:1 waiting:2 new:0"},
		"a new section":            {"# A\n[ ] a", "done", "# B\n[ ] a\n# A\n[x] a", "new:0"},
		"a renamed one":            {"# A\n[x] a\n# B\n[ ] a", "done", "# C\n[x] a\n# D\n[ ] a", "done:1"},
		"asked for again":          {"[ ] a", "done", "[x] a\n  note\n[ ] a", "new:0"},
		"other details":            {"[ ] a\n  one", "done", "[ ] a\n  two\n[ ] a\n  one", "done:1 new:0"},
		"a duplicate goes":         {"[ ] a\n[ ] a", "done waiting", "[ ] a", "done:1 removed:2"},
		"ticks under new headings": {"# A\n[ ] a\n# B\n[ ] a\n# C\n[ ] a", strings.Repeat("done ", 2) + "waiting", "# D\n[x] a\n# E\n[ ] a\n# F\n[x] a", "new:0 ticked:3"},
		"a dead one is ticked":     {"# A\n[ ] a\n# B\n[ ] a", "dead done", "# C\n[x] a\n# D\n[ ] a\n  note", "done:2 ticked:1"},
		"a similar task is added":  {"[ ] a\n[ ] a", "done waiting", "[ ] a: b\n[x] a\n[ ] a", "new:0 waiting:2"},
		"a tick only below":        {"[ ] a\n[ ] a\n[ ] a", "done waiting done", "[ ] a\n[x] a (no need)", "done:1 removed:2"},
		"a new plan":               {"# A\n[ ] a\n# B\n[ ] a", strings.Repeat("done ", 2), "# C\n[ ] a", "new:0"},
		"one job for two sections": {"# A\n[ ] a\n[ ] b", "done waiting", "# B\n[ ] a\n[ ] b\n# C\n[ ] a", "new:0 waiting:2 new:0"},
		"a twin of an old tick":    {"[x] a\n[ ] a", "done", "[x] a\n[ ] a\n  note", "done:1"},
		"twins have shifted":       {"[x] a\n[x] a\n[ ] a", "done", "[x] a\n[ ] a", "done:1"},
		"twins keep their order":   {"[ ] a\n[ ] a", "done waiting", "[x] a\n  one\n[ ] a\n  two", "edited:2"},
		"a later number":           {"[ ] 2. a\n[ ] 4. a", strings.Repeat("done ", 2), "[ ] 4. a\n[ ] 6. a", "done:2 new:0"},
		"a renumbered plain file":  {"1. a", "done", "2. a", "done:1"},
		"a section goes":           {"# A\n[ ] a\n# B\n[ ] a", "done waiting", "# B\n[ ] a", "waiting:2"},
	} {
		var q queue
		q.sync(parse(t, c.before))
		for i, state := range strings.Fields(c.states) {
			q.jobs[i].State = jobs.State(state)
		}
		var got []string
		for _, step := range q.sync(parse(t, c.after)) {
			got = append(got, fmt.Sprint(step.Status, ":", step.Job))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

// The files have so few different lines that most tasks look alike.
// Rules: TASK-3.3
func TestSecondStartOnTheSameFileChangesNothing(t *testing.T) {
	choices := []string{"# A", "# B", "[ ] a", "[ ] a", "[x] a", "[ ] b", "[x] b", "[x] a (done)", "  one", "  two"}
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		var q queue
		lines := make([]string, 8)
		for range 12 {
			for range 2 {
				lines[random.IntN(len(lines))] = choices[random.IntN(len(choices))]
			}
			list := parse(t, "[x] first\n"+strings.Join(lines, "\n"))
			q.sync(list)
			for i := range q.jobs {
				if random.IntN(3) == 0 {
					q.jobs[i].State = jobs.Done
				}
			}
			if plan := q.sync(list); plan.Count(Waiting, Done) != len(plan) || len(plan) != list.Count(Open) {
				t.Fatalf("seed %d: %q gives %+v", seed, lines, []Step(plan))
			}
		}
	}
}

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
		"with other details":   {"", "[ ] a\n  one\n[ ] a\n  two", []string{"a"}},
		"all done":             {"[ ] a\n[ ] a", "[ ] a\n[ ] a", nil},
		"all ticked":           {"", "[x] a\n[x] a", nil},
		"under other headings": {"", "# A\n[ ] a\n# B\n[ ] a", nil},
		"with other numbers":   {"", "[ ] 1. a\n[ ] 2. a", nil},
		"in a plain file":      {"", "a\na", nil},
	} {
		var q queue
		q.sync(parse(t, c.done))
		for i := range q.jobs {
			q.jobs[i].State = jobs.Done
		}
		list := parse(t, c.file)
		if got := AmbiguousTitles(list, q.sync(list)); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
