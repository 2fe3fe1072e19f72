package tasks

import (
	"testing"

	"github.com/tundish-go/tundish/domain/jobs"
)

// Rules: TASK-3.4
func TestTicksDuringARun(t *testing.T) {
	for name, c := range map[string]struct {
		atStart, now string
		want         bool // for the first task
	}{
		"ticked":                     {"[ ] a", "[x] a", true},
		"with a remark":              {"[ ] a", "[x] a (done with b)", true},
		"with a colon":               {"[ ] a", "[x] a: done with b", true},
		"a remark before the period": {"[ ] a.", "[x] a (done).", true},
		"struck through":             {"[ ] a", "[x] ~~a~~", true},
		"with an emoji":              {"[ ] a", "[x] \u2714\ufe0f a", true},
		"with a repeated remark":     {"[ ] a\n[x] a (done)", "[x] a (done)\n[x] a (done)", true},
		"split, and half done":       {"[ ] a", "[x] a: one\n[ ] a: two", false},
		"removed beside an old tick": {"[ ] a\n[x] a b", "[x] a b", false},
		"still open":                 {"[ ] a", "[x] a b\n[ ] a", false},
		"only reworded":              {"[ ] a", "[ ] a b", false},
		"a longer word":              {"[ ] a", "[x] ab", false},
		"removed":                    {"[ ] a", "", false},
		"beside an old tick":         {"[ ] a\n[x] a b", "[ ] a c\n[x] a b", false},
		"beside another job's tick":  {"[ ] a\n[ ] a b", "[ ] a c\n[x] a b", false},
		"above an equal old tick":    {"[ ] a\n# Done\n[x] a (done)", "[x] a (done)\n# Done\n[x] a (done)", true},
		"beside a reopened task":     {"[ ] a\n[x] a b", "[x] a: one\n[ ] a b", false},
		"an old tick has moved":      {"[ ] a\n# A\n[x] a b", "# B\n[x] a b", false},
		"only a ticked copy is left": {"[ ] a\n[x] a", "[x] a", true},
		"a title without words":      {"[ ] ???", "[x] b", false},
	} {
		var q queue
		atStart := parse(t, c.atStart)
		q.sync(atStart)
		if got := NewTicks(atStart.Tasks, parse(t, c.now).Tasks, q.jobs).Has(1, atStart.Tasks[0].Title); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

// Of two twins, the first is done and the second waits.
// Rules: TASK-3.4
func TestTickOfADoneTaskSparesItsTwinDuringARun(t *testing.T) {
	for now, want := range map[string]bool{
		"[x] a\n[ ] a":           false,
		"[x] a (12 pass)\n[ ] a": false,
		"[ ] a\n# Done\n[x] a":   false,
		"[ ] a\n[x] a":           true,
		"[x] a\n[x] a (no need)": true,
	} {
		var q queue
		atStart := parse(t, "[ ] a\n[ ] a")
		q.sync(atStart)
		q.jobs[0].State = jobs.Done
		if got := NewTicks(atStart.Tasks, parse(t, now).Tasks, q.jobs).Has(2, "a"); got != want {
			t.Errorf("%q: got %t, want %t", now, got, want)
		}
	}
}
