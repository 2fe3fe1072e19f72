package commits

import (
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.7, WORK-8.18, WORK-8.20
func TestWhichDoubtThereIsAboutAFile(t *testing.T) {
	type facts struct {
		change     Change
		isAnswered bool
	}
	doubtOf := func(f facts) (doubt Doubt) {
		baseline := firstBaseline()
		if f.isAnswered {
			baseline = baseline.Answered([]Doubt{{Path: f.change.Path}}).Answered([]Doubt{{Path: "another"}})
		}
		for _, doubt = range baseline.Doubts(Status{Changes: []Change{f.change}}, nil) {
			if !baseline.isSpared(f.change) {
				t.Errorf("%+v is in doubt, but would be committed", f)
			}
		}
		return doubt
	}

	row := table.Of(t, facts{change: Change{Path: "a"}}, doubtOf)
	row("an ordinary new file", Doubt{}, nil)

	staged := Doubt{Path: "a", Kind: Staged}
	row = table.Of(t, facts{change: Change{Path: "a", IsIgnored: true}}, doubtOf)
	row("git ignores it, but it is staged", staged, nil)
	row("the agent has left it so", staged, func(f *facts) { f.isAnswered = true })
	row("it is a namesake too", staged, func(f *facts) { f.change.NamesakeOf = "old/a" })
	row("it was ignored before", Doubt{Path: ".env", Kind: Staged, WasIgnored: true}, func(f *facts) { f.change.Path = ".env" })
	row("it was deleted again", Doubt{}, func(f *facts) { f.change.IsDeleted = true })
	row("it is the user's log", Doubt{}, func(f *facts) { f.change.IsUsers = true })
	row("git was told to skip it", Doubt{}, func(f *facts) { f.change.Path = "local.ini" })

	uncovered := Doubt{Path: ".env", Kind: Uncovered, WasIgnored: true}
	row = table.Of(t, facts{change: Change{Path: ".env"}}, doubtOf)
	row("it was ignored, and no longer is", uncovered, nil)
	row("the agent has left it so", uncovered, func(f *facts) { f.isAnswered = true })
	row("it is a namesake too", uncovered, func(f *facts) { f.change.NamesakeOf = "old/.env" })
	row("its folder was ignored", Doubt{Path: "cache/a", Kind: Uncovered, WasIgnored: true}, func(f *facts) { f.change.Path = "cache/a" })
	row("it has moved", Doubt{Path: "a", Kind: Uncovered, Origin: ".env", WasIgnored: true}, func(f *facts) { f.change = Change{Path: "a", MovedFrom: ".env"} })

	row = table.Of(t, facts{change: Change{Path: "a", NamesakeOf: "old/a"}}, doubtOf)
	row("it has the name of a vanished file", Doubt{Path: "a", Kind: Lookalike, Origin: "old/a"}, nil)
	row("the agent has left it so", Doubt{}, func(f *facts) { f.isAnswered = true })
	row("it is not new", Doubt{}, func(f *facts) { f.change.Old = Entry{Object: "abc"} })

	copied := Doubt{Path: "a", Kind: Lookalike, Origin: ".env", IsCopy: true}
	row = table.Of(t, facts{change: Change{Path: "a", CopyOf: ".env"}}, doubtOf)
	row("it has the bytes of an ignored file", copied, nil)
	row("it is a namesake too", copied, func(f *facts) { f.change.NamesakeOf = "old/a" })
	row("it has overwritten a tracked file", copied, func(f *facts) { f.change.Old = Entry{Object: "abc"} })
	row("the agent has left it so", Doubt{}, func(f *facts) { f.isAnswered = true })

	row = table.Of(t, facts{change: Change{Path: "cache/a", WasTracked: true}}, doubtOf)
	row("a tracked file has moved into an ignored folder, and has an exception", Doubt{}, nil)
	row("it has no exception yet", Doubt{Path: "cache/a", Kind: Staged}, func(f *facts) { f.change.IsIgnored = true })
	row("it has replaced an ignored file", uncovered, func(f *facts) { f.change.Path = ".env" })
}

// Rules: WORK-8.18
func TestUnstagedFileStaysInDoubtWhileGitIgnoresIt(t *testing.T) {
	type facts struct {
		earlier Doubt
		ignored string
	}
	row := table.Of(t, facts{Doubt{Path: "logs/a", Kind: Staged}, "logs/"}, func(f facts) int {
		return len(firstBaseline().Doubts(Status{Ignored: []string{f.ignored}}, []Doubt{f.earlier}))
	})
	row("it is still ignored", 1, nil)
	row("the agent has made an exception", 0, func(f *facts) { f.ignored = "logs/b" })
	row("the agent has ignored a file that git showed", 0, func(f *facts) { f.earlier.Kind = Uncovered })
}

// Job 1 leaves a namesake in the folder, and is undone.
// Rules: WORK-8.13, WORK-8.18
func TestWhoIsAskedAboutWhatAnUndoneJobHasLeft(t *testing.T) {
	type facts struct {
		nextJob int64
		ignored []string // by job 1 at its end
	}
	row := table.Of(t, facts{nextJob: 1}, func(f facts) string {
		left := Status{Changes: []Change{{Path: "a", IsUntracked: true, NamesakeOf: "old/a"}}}
		baseline := firstBaseline().AfterUndoing(f.ignored, left).Next(f.nextJob, left)

		now := Status{Changes: []Change{{Path: "a", IsUntracked: true, IsUnstaged: true}}} // nothing has vanished in this try
		baseline = baseline.Next(f.nextJob, now)
		questions := baseline.Questions(baseline.Doubts(now, nil))
		baseline = baseline.Answered(questions)
		if again := baseline.Questions(baseline.Doubts(now, nil)); len(again) > 0 {
			t.Errorf("%v is asked twice", again)
		}
		return fmt.Sprintf("asks %v, adds %v", PathsIn(questions), baseline.Stage(now).Add)
	})
	row("the same job begins again", "asks [a], adds [a]", nil)
	row("it had ignored the file", "asks [a], adds []", func(f *facts) { f.ignored = []string{"a"} })
	row("another job begins", "asks [], adds []", func(f *facts) { f.nextJob = 2 })
}

// The runner sees the namesake "a", looks again after the next attempt, and at last finds some file that git shows.
// Rules: WORK-8.7, WORK-8.18
func TestWhatIsRememberedOfANamesake(t *testing.T) {
	type facts struct {
		isAnswered bool
		ignored    []string
		last       Change
	}
	row := table.Of(t, facts{last: Change{Path: "a"}}, func(f facts) DoubtKind {
		baseline := firstBaseline().Remembering([]Doubt{{Path: "a", Kind: Lookalike, Origin: "old/a"}}, nil)
		if f.isAnswered {
			baseline = baseline.Answered([]Doubt{{Path: "a"}})
		}
		return baseline.Remembering(nil, SetOf(f.ignored)).doubtAbout(f.last).Kind
	})
	moved := Change{Path: "b", MovedFrom: "a"}
	ignore := func(f *facts) { f.isAnswered, f.ignored = true, []string{"a"} }

	row("nobody has answered", Lookalike, nil)
	row("an attempt that crashed has ignored it", Lookalike, func(f *facts) { f.ignored = []string{"a"} })
	row("it has moved", Lookalike, func(f *facts) { f.last = moved })
	row("it has replaced a tracked file", Lookalike, func(f *facts) { f.last = Change{Path: "b", MovedFrom: "a", Old: Entry{Object: "abc"}} })
	row("the agent has left it so", 0, func(f *facts) { f.isAnswered = true })
	row("the agent has ignored it", Uncovered, ignore)
	row("the agent has ignored it, and it has moved", Uncovered, func(f *facts) { ignore(f); f.last = moved })
}

// Rules: WORK-8.18, WORK-8.20
func TestACopyOverATrackedFileStaysInDoubtUntilItIsRemoved(t *testing.T) {
	baseline := firstBaseline().Remembering([]Doubt{{Path: "a", Kind: Lookalike, Origin: ".env", IsCopy: true}}, nil)
	row := table.Of(t, Change{Path: "a", Old: Entry{Object: "abc"}}, baseline.isSpared)
	row("it was edited since", true, nil)
	row("it was removed", false, func(c *Change) { c.IsDeleted = true })
}
