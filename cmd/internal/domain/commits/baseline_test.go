package commits

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// cleanStatus is that of a folder in which the user has staged the checklist.
func cleanStatus() Status {
	return Status{
		Head: "abc", Branch: "night", Ignored: []string{".env", "cache/"}, Skipped: map[string]string{"local.ini": "1"},
		Filters: map[string]string{"secrets/key": "crypt"},
		Changes: []Change{{Path: "TODO.md", IsUsers: true, IsStaged: true}, {Path: "built", IsRepository: true, IsOnlyBuilt: true}},
	}
}

func firstBaseline() Baseline { return Baseline{Branch: "night"}.Next(1, cleanStatus()) }

func changing(changes ...Change) func(*Status) {
	return func(s *Status) { s.Changes = changes }
}

func describe(obstacle Obstacle) string { return fmt.Sprint(obstacle.Cause, obstacle.Paths) }

func obstacle(cause Cause, paths ...string) string { return describe(Obstacle{cause, paths}) }

// Rules: WORK-8.1, WORK-8.8
func TestObstaclesToAStart(t *testing.T) {
	row := table.Of(t, cleanStatus(), func(s Status) string { return describe(firstBaseline().ObstacleToStart(s)) })
	row("only the checklist has changed", obstacle(NoObstacle), nil)
	row("the user has committed", obstacle(NoObstacle), func(s *Status) { s.Head = "def" })
	row("no commit", obstacle(NoCommit), func(s *Status) { s.Head = "" })
	row("a merge", obstacle(Merging), func(s *Status) { s.IsMerging = true })
	row("another branch", obstacle(OtherBranch), func(s *Status) { s.Branch = "main" })
	row("edits", obstacle(Uncommitted, "a", "b"), changing(Change{Path: "b"}, Change{Path: "a"}, Change{Path: "b"}))
	row("a file that was ignored", obstacle(NoObstacle), changing(Change{Path: ".env"}))
	row("one in an ignored folder", obstacle(NoObstacle), changing(Change{Path: "cache/a/b"}))
	row("a similar name", obstacle(Uncommitted, "cache2"), changing(Change{Path: "cache2"}))
	row("a file that was skipped", obstacle(NoObstacle), changing(Change{Path: "local.ini"}))
	row("a build's output in a submodule", obstacle(NoObstacle), changing(Change{Path: "lib", IsRepository: true, IsOnlyBuilt: true}))

	if got := (Baseline{}).ObstacleToStart(Status{Head: "abc"}); got.Cause != Detached {
		t.Errorf("without a branch, got %+v", got)
	}
}

// Rules: WORK-8.9
func TestSparedEdits(t *testing.T) {
	committed := Entry{Mode: "100644", Object: "abc"}
	row := table.Of(t, Change{Path: "TODO.md", Old: committed, IsUsers: true}, func(change Change) string {
		return strings.Join(firstBaseline().SparedEdits(Status{Changes: []Change{change}}), " ")
	})
	row("an edited checklist", "TODO.md", nil)
	row("no commit has it", "", func(c *Change) { c.Old = Entry{} })
	row("it is the job's work", "", func(c *Change) { c.Path, c.IsUsers = "cart", false })
	row("it is a submodule", "", func(c *Change) { c.IsRepository = true })
}

// Rules: WORK-8.8, WORK-8.14
func TestObstaclesToStaging(t *testing.T) {
	row := table.Of(t, cleanStatus(), func(s Status) string { return describe(firstBaseline().ObstacleToStaging(s, nil)) })
	row("a new file", obstacle(NoObstacle), changing(Change{Path: "a"}))
	row("a detached head", obstacle(OtherBranch), func(s *Status) { s.Branch = "" })
	row("a repository", obstacle(ChangedRepository, "lib"), changing(Change{Path: "lib", IsRepository: true}))
	row("one that was ignored", obstacle(NoObstacle), changing(Change{Path: "cache/lib", IsRepository: true}))
	row("one that was built before", obstacle(NoObstacle), changing(Change{Path: "built", IsRepository: true, IsOnlyBuilt: true}))
	row("an edit in that", obstacle(ChangedRepository, "built"), changing(Change{Path: "built", IsRepository: true}))
	row("a new file in another", obstacle(ChangedRepository, "lib"), changing(Change{Path: "lib", IsRepository: true, IsOnlyBuilt: true}))
	row("a skipped file", obstacle(ChangedSkippedFile, "local.ini"), func(s *Status) { s.Skipped = map[string]string{"local.ini": "2"} })

	if got := firstBaseline().ObstacleToStaging(cleanStatus(), []Change{{Path: "lib", IsRepository: true}}); got.Cause != ChangedRepository {
		t.Errorf("with a committed repository, got %+v", got)
	}
}

// Rules: WORK-8.13
func TestFilesThatAnUndoneJobHasHiddenAreSpared(t *testing.T) {
	row := table.Of(t, Change{Path: "dist/app.js", IsUntracked: true}, func(change Change) string {
		now := cleanStatus()
		now.Changes = []Change{change}
		baseline := firstBaseline().AfterUndoing([]string{"dist/", ".env"}, now)
		return fmt.Sprint(PathsIn(baseline.Doubts(now, nil)), " ", baseline.Next(2, now).ObstacleToStart(now).Paths)
	})
	row("its output", "[dist/app.js] []", nil)
	row("a file that it has not hidden", "[] [notes]", func(c *Change) { c.Path = "notes" })
	row("a tracked file", "[] [dist/app.js]", func(c *Change) { c.IsUntracked = false })
	row("one that was spared before", "[cache/a] []", func(c *Change) { c.Path = "cache/a" })
}

// Rules: WORK-8.7
func TestMovedChecklistStaysSparedInLaterJobs(t *testing.T) {
	row := table.Of(t, Change{Path: "docs/TODO.md", IsUsers: true}, func(change Change) bool {
		return firstBaseline().Next(2, Status{Changes: []Change{change}}).isSpared(Change{Path: change.Path})
	})
	row("it is untracked", true, nil)
	row("git has it", false, func(c *Change) { c.Old = Entry{Object: "abc"} })
	row("it is another file", false, func(c *Change) { c.IsUsers = false })
}

// Rules: WORK-8.14
func TestNameThatGitRefusesIsAnObstacle(t *testing.T) {
	type facts struct{ before, staged, after Change }
	file := Change{Path: "git~1", IsUntracked: true}
	row := table.Of(t, facts{before: file, after: file}, func(f facts) string {
		unconfirmed := firstBaseline().Unconfirmed(Status{Changes: []Change{f.before}}, []Change{f.staged})
		return describe(ObstacleInNames(unconfirmed, Status{Changes: []Change{f.after}}))
	})
	row("it stays untracked", obstacle(RefusedName, "git~1"), nil)
	row("it was staged", obstacle(NoObstacle), func(f *facts) { f.staged = file })
	row("it is as in the commit", obstacle(NoObstacle), func(f *facts) { f.after.IsUntracked = false })
	row("it was tracked", obstacle(NoObstacle), func(f *facts) { f.before.IsUntracked = false })
	row("it is spared", obstacle(NoObstacle), func(f *facts) { f.before.IsUsers = true })
}

// Rules: WORK-8.2, WORK-8.7
func TestStagingOfAChange(t *testing.T) {
	row := table.Of(t, Change{Path: "a", IsUnstaged: true, Old: Entry{Object: "old"}}, func(change Change) string {
		switch staging := firstBaseline().Stage(Status{Changes: []Change{change}}); {
		case len(staging.Add) > 0:
			return "add"
		case len(staging.Reset) > 0:
			return "reset to " + staging.Reset[0].Old.Object
		}
		return "leave"
	})
	row("an edit", "add", nil)
	row("a deletion", "reset to ", func(c *Change) { c.IsDeleted = true })
	row("the agent has staged it", "leave", func(c *Change) { c.IsStaged, c.IsUnstaged = true, false })
	row("an ignored file", "leave", func(c *Change) { c.Path = ".env" })
	row("one that the agent has moved", "leave", func(c *Change) { c.MovedFrom = ".env" })
	row("the agent has staged an ignored file", "reset to old", func(c *Change) { c.Path, c.IsStaged = ".env", true })
	row("it has staged one that it ignores", "reset to old", func(c *Change) { c.IsIgnored, c.IsStaged = true, true })
	row("the agent has staged the log", "reset to old", func(c *Change) { c.IsUsers, c.IsStaged = true, true })
	row("the user has staged the checklist", "leave", func(c *Change) { c.Path, c.IsUsers, c.IsStaged = "TODO.md", true, true })
}

// Rules: WORK-8.10
func TestWhichCommitsOfAnAgentStay(t *testing.T) {
	type facts struct {
		descends bool
		change   Change
	}
	row := table.Of(t, facts{true, Change{Path: "a"}}, func(f facts) bool { return firstBaseline().KeepsCommits(f.descends, []Change{f.change}) })
	row("an ordinary one", true, nil)
	checklist := Change{Path: "TODO.md", Old: Entry{Object: "abc"}, IsUsers: true, IsChecklist: true}
	row("one with a tick", true, func(f *facts) { f.change = checklist })
	row("one that adds the checklist", false, func(f *facts) { f.change, f.change.Old = checklist, Entry{} })
	row("one with the log", false, func(f *facts) { f.change, f.change.IsChecklist = checklist, false })
	row("an amended one", false, func(f *facts) { f.descends = false })
	row("one with an ignored file", false, func(f *facts) { f.change.Path = ".env" })
}

// Each job is tried twice, ignores and exposes the files at random, and answers each question.
// Rules: WORK-8.7
func TestFileThatWasIgnoredIsNeverStagedInTheRun(t *testing.T) {
	files := []string{".env", "cache/a", "cache/b/c", "src/key"}
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		baseline := Baseline{}.Next(1, Status{Ignored: []string{".env", "cache/", "src/key"}})
		for job := range int64(6) {
			now := Status{Changes: []Change{{Path: "src/work", IsUnstaged: true}}}
			var exposed []string
			for _, file := range files {
				if random.IntN(2) == 0 {
					now.Ignored = append(now.Ignored, file)
					continue
				}
				exposed = append(exposed, file)
				now.Changes = append(now.Changes, Change{Path: file, IsUnstaged: true})
			}

			doubts := baseline.Doubts(now, nil)
			baseline = baseline.Answered(doubts)
			if added := baseline.Stage(now).Add; strings.Join(added, " ") != "src/work" || !slices.Equal(PathsIn(doubts), exposed) {
				t.Fatalf("seed %d: %+v stages %q and doubts %v", seed, now, added, doubts)
			}
			baseline = baseline.Next(job/2+1, now)
		}
	}
}
