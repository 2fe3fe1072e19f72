package source

import (
	"math/rand/v2"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

func neverRun(s Source) Runs { return Schedule{}.Follow("file", []Source{s}).Of(s.Name) }

// Rules: SRC-4.1, SRC-6.2
func TestWhenASourceIsDue(t *testing.T) {
	runs := Runs{Began: start - 10, Due: start + 1}
	due := table.Of(t, runs, func(r Runs) bool { return r.IsDue(start) })
	due("too early", false, nil)
	due("begun this second", false, func(r *Runs) { r.Began = start })
	due("on time", true, func(r *Runs) { r.Due = start })
	due("the clock was set back", true, func(r *Runs) { r.Began = start + 1 })
	due("never run", true, func(r *Runs) { *r = Runs{} })

	overdue := table.Of(t, runs, func(r Runs) bool { return r.IsOverdue(start) })
	overdue("another session may start it", false, func(r *Runs) { r.Due = start - 9 })
	overdue("nobody has", true, func(r *Runs) { r.Due = start - 10 })
}

// Rules: SRC-1.4
func TestASourceWithACutRequestStopsUntilThatIsCorrected(t *testing.T) {
	type result struct{ isDue, isOverdue, isStalled bool }
	judge := func(r Runs) result { return result{r.IsDue(start), r.IsOverdue(start), r.IsStalled(Open, 0, start)} }
	cut, other := Source{Name: "cut", CutLine: 4}, Source{Name: "other"}
	running := result{isDue: true, isOverdue: true, isStalled: true}

	schedule := Schedule{}.Follow("first", []Source{cut, other})
	if got := judge(schedule.Of("cut")); got != (result{}) {
		t.Errorf("the cut source: %+v", got)
	}
	if got := judge(schedule.Of("other")); got != running {
		t.Errorf("the other source: %+v", got)
	}

	cut.CutLine = 0 // a space after the # leaves the entry's digest as it was
	if got := judge(schedule.Follow("second", []Source{cut}).Of("cut")); got != running {
		t.Errorf("the corrected source: %+v", got)
	}
}

// Rules: SRC-4.2, SRC-5.4
func TestWhatTheKeeperDoesAboutADueSource(t *testing.T) {
	type facts struct {
		Runs
		hasProcess bool
		age        int64
	}
	row := table.Of(t, facts{Runs{IsRunning: true}, true, StuckAfter}, func(f facts) Action { return f.ActionWhenDue(f.hasProcess, f.age) })
	row("stuck", Kill, nil)
	row("slow", Wait, func(f *facts) { f.age-- })
	row("about to begin", Wait, func(f *facts) { f.IsRunning = false })
	row("killed", Start, func(f *facts) { f.hasProcess = false })
}

// Rules: SRC-4.3, SRC-5.5
func TestThePauseAfterARun(t *testing.T) {
	type facts struct {
		Source
		Outcome
		newsRuns int64
	}
	type result struct {
		pause    int64
		isSlowed bool
	}
	row := table.Of(t, facts{Source{Every: 600, Command: []string{"list"}}, Outcome{HasSent: true}, NoisyRuns - 1}, func(f facts) result {
		r := neverRun(f.Source).Begin(f.Source, start-30, 1)
		r.NewsRuns = f.newsRuns
		r = r.End(f.Source, f.Outcome, start)
		return result{r.Due - start, r.IsSlowed()}
	})
	row("the tenth run with news", result{SlowedPause, true}, nil)
	row("the ninth", result{600, false}, func(f *facts) { f.newsRuns-- })
	row("only a backlog", result{600, false}, func(f *facts) { f.IsBacklog = true })
	row("a backlog of a slowed source", result{SlowedPause, true}, func(f *facts) { f.IsBacklog, f.newsRuns = true, NoisyRuns })
	row("no news", result{600, false}, func(f *facts) { f.HasSent, f.newsRuns = false, 50 })
	row("slow enough already", result{SlowedPause, false}, func(f *facts) { f.Every = SlowedPause })
	row("a timer", result{40, false}, func(f *facts) { f.Command, f.UntilTick = nil, 40 })
	row("a timer by another clock", result{600, false}, func(f *facts) { f.Command, f.UntilTick = nil, 650 })
	row("a failure", result{300, false}, func(f *facts) { f.Error = "no" })
	row("a failure of a quick source", result{5, false}, func(f *facts) { f.Error, f.Every = "no", 5 })
	row("a failure of a slowed source", result{300, true}, func(f *facts) { f.Error, f.newsRuns = "no", NoisyRuns })
}

// Rules: SRC-5.4, SRC-6.1
func TestASourceIsFailingAfterThreeFailedOrKilledRunsInARow(t *testing.T) {
	for seed := range uint64(50) {
		random, s := rand.New(rand.NewPCG(seed, 2)), Source{Every: hour, Command: []string{"list"}}
		r, inARow := neverRun(s), 0
		for range 40 {
			r, inARow = r.Begin(s, r.Due, 1), inARow+1
			switch random.IntN(3) {
			case 0:
				r, inARow = r.End(s, Outcome{Listed: 4}, r.Began), 0
			case 1:
				r = r.End(s, Outcome{Error: "no"}, r.Began)
			}
			seen := r.WithoutProcess()
			if seen.IsFailing() != (inARow >= 3) || seen.Error != "" != (inARow > 0) || inARow > 0 && r.Due != r.Began+300 || inARow == 0 && r.Listed != 4 {
				t.Fatalf("seed %d: after %d failures: %+v", seed, inARow, seen)
			}
		}
	}
}

// Rules: SRC-4.1, SRC-4.3
func TestOnlyAnEditedEntryStartsAfresh(t *testing.T) {
	kept, edited := Source{Name: "kept", Every: 60}, Source{Name: "edited", Every: 60}
	before := Schedule{}.Follow("1", []Source{kept, edited, {Name: "removed"}})
	for _, s := range []Source{kept, edited} {
		r := before.Of(s.Name).Begin(s, start, 1)
		r.Failures, r.NewsRuns = 3, NoisyRuns
		before = before.With(r)
	}
	old := edited
	edited.Text, kept.Warnings = "Look.", []string{"its line has moved"}
	after := before.Follow("2", []Source{edited, kept}).With(before.Of("removed"))
	if after.FileDigest != "2" || len(after.Runs) != 2 || after.Runs[1] != before.Of("kept") || after.Runs[1].IsDue(start) {
		t.Errorf("%+v", after)
	}
	r := after.Of("edited")
	if !r.IsDue(start) || r.IsFailing() || r.IsSlowed() || r.ActionWhenDue(true, StuckAfter) != Kill {
		t.Errorf("the edited entry: %+v", r)
	}
	if r = r.End(old, Outcome{Error: "no"}, start); !r.IsDue(start) || r.IsRunning || r.Error != "" {
		t.Errorf("after the end of the old entry's run: %+v", r)
	}
}

// Rules: SRC-6.3
func TestWhenASourceIsStalled(t *testing.T) {
	type facts struct {
		Runs
		to      Recipient
		savedAt int64
	}
	row := table.Of(t, facts{Runs{Due: start - 30}, Open, start - 30}, func(f facts) bool { return f.IsStalled(f.to, f.savedAt, start) })
	row("long overdue", true, nil)
	row("late", false, func(f *facts) { f.Due++ })
	row("running", false, func(f *facts) { f.IsRunning = true })
	row("closed", false, func(f *facts) { f.to = Closed })
	row("in a long tool call", false, func(f *facts) { f.to = Working })
	row("just saved", false, func(f *facts) { f.savedAt++ })
	row("saved by a wrong clock", true, func(f *facts) { f.savedAt = start + hour })
	row("just saved with an unknown name", true, func(f *facts) { f.to, f.savedAt = Unknown, start })
	row("run by hand for an unknown name", false, func(f *facts) { f.to, f.Due = Unknown, start })
}
