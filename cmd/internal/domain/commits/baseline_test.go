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
		Changes: []Change{{Path: "TODO.md", IsUsers: true, IsStaged: true}},
	}
}

func firstBaseline() Baseline { return Baseline{Branch: "night"}.Next(cleanStatus()) }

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
	row("it is the job's work", "", func(c *Change) { c.IsUsers = false })
}

// Rules: WORK-8.5, WORK-8.8
func TestObstaclesToStaging(t *testing.T) {
	row := table.Of(t, cleanStatus(), func(s Status) string { return describe(firstBaseline().ObstacleToStaging(s, nil)) })
	row("a new file", obstacle(NoObstacle), changing(Change{Path: "a"}))
	row("a detached head", obstacle(OtherBranch), func(s *Status) { s.Branch = "" })
	row("a repository", obstacle(ChangedRepository, "lib"), changing(Change{Path: "lib", IsRepository: true}))
	row("one that was ignored", obstacle(NoObstacle), changing(Change{Path: "cache/lib", IsRepository: true}))
	row("a skipped file", obstacle(ChangedSkippedFile, "local.ini"), func(s *Status) { s.Skipped = map[string]string{"local.ini": "2"} })

	if got := firstBaseline().ObstacleToStaging(cleanStatus(), []Change{{Path: "lib", IsRepository: true}}); got.Cause != ChangedRepository {
		t.Errorf("with a committed repository, got %+v", got)
	}
}

// Rules: WORK-8.5
func TestIgnoredFilesInTheWayOfRestoring(t *testing.T) {
	for ignored, want := range map[string]Cause{
		"a/b/log": IgnoredInTheWay,
		"a/b/":    IgnoredInTheWay,
		"a":       IgnoredInTheWay,
		"a/b":     NoObstacle, // it is saved like other work
		"a/":      NoObstacle,
		"a/log":   NoObstacle,
	} {
		if got := ObstacleToRestoring([]string{"a/b"}, []string{ignored}); got.Cause != want {
			t.Errorf("%s: got %+v", ignored, got)
		}
	}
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
	row("one that the agent has moved", "leave", func(c *Change) { c.WasIgnored = true })
	row("the agent has staged an ignored file", "reset to old", func(c *Change) { c.Path, c.IsStaged = ".env", true })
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
	row("one with the checklist", true, func(f *facts) { f.change.IsUsers = true })
	row("an amended one", false, func(f *facts) { f.descends = false })
	row("one with an ignored file", false, func(f *facts) { f.change.Path = ".env" })
}

// Each job ignores and exposes the files at random.
// Rules: WORK-8.5
func TestFileThatWasIgnoredIsNeverStagedInTheRun(t *testing.T) {
	files := []string{".env", "cache/a", "cache/b/c", "src/key"}
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		baseline := Baseline{}.Next(Status{Ignored: []string{".env", "cache/", "src/key"}})
		for range 6 {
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

			if added := baseline.Stage(now).Add; strings.Join(added, " ") != "src/work" || !slices.Equal(baseline.Exposed(now), exposed) {
				t.Fatalf("seed %d: %+v stages %q and exposes %q", seed, now, added, baseline.Exposed(now))
			}
			baseline = baseline.Next(now)
		}
	}
}
