package commits

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.15
func TestWhichFiltersMayEncrypt(t *testing.T) {
	for filter, want := range map[string]bool{"git-crypt": true, "lfs": false, "unspecified": false, "unset": false, "set": false, "": false} {
		if got := MayEncrypt(filter); got != want {
			t.Errorf("%q: got %t", filter, got)
		}
	}
}

// Rules: WORK-8.15
func TestChangesThatMayLoseAFilter(t *testing.T) {
	row := table.Of(t, Change{Path: "secrets/key", IsDeleted: true}, func(change Change) bool { return firstBaseline().MayLoseFilter([]Change{change}) })
	row("the file is gone", true, nil)
	row("it is edited", false, func(c *Change) { c.IsDeleted = false })
	row("another is gone", false, func(c *Change) { c.Path = "cart" })
	row("the rules have changed", true, func(c *Change) { *c = Change{Path: "secrets/.gitattributes"} })

	if (Baseline{}).MayLoseFilter([]Change{{Path: ".gitattributes"}}) {
		t.Error("a project without filters may lose one")
	}
}

// Rules: WORK-8.15
func TestFileWithoutItsFilterIsAnObstacle(t *testing.T) {
	type facts struct {
		change  Change
		present map[string]string
	}
	row := table.Of(t, facts{change: Change{Path: "config/key"}}, func(f facts) string {
		return describe(firstBaseline().ObstacleInFilters([]Change{f.change}, f.present))
	})
	lost, edited := obstacle(LostFilter, "secrets/key"), Entry{Object: "abc"}
	row("it may have become a new file", lost, nil)
	row("there is no new file", obstacle(NoObstacle), func(f *facts) { f.change.Old = edited })
	row("the new file is spared", obstacle(NoObstacle), func(f *facts) { f.change.IsUsers = true })
	row("it has kept its filter", obstacle(NoObstacle), func(f *facts) { f.present = map[string]string{"secrets/key": "crypt"} })
	row("it has lost it", lost, func(f *facts) { f.change.Old, f.present = edited, map[string]string{"secrets/key": ""} })
}
