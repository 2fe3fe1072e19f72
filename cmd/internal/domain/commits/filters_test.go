package commits

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.15
func TestWhichFiltersMayEncrypt(t *testing.T) {
	for filter, want := range map[string]bool{"git-crypt": true, "lfs": false, "nbstripout": false, "unspecified": false, "unset": false, "set": false, "": false} {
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
		changes         []Change
		places, filters map[string]string
	}
	row := table.Of(t, facts{changes: []Change{{Path: "config/key"}}}, func(f facts) string {
		return describe(firstBaseline().ObstacleInFilters(f.changes, f.places, f.filters))
	})
	lost, none := obstacle(LostFilter, "secrets/key"), obstacle(NoObstacle)
	edited := []Change{{Path: "config/key", Old: Entry{Object: "abc"}}}
	two := []Change{{Path: "config/key"}, {Path: "cart"}}
	moved, covered := map[string]string{"secrets/key": "config/key"}, map[string]string{"config/key": "crypt"}

	row("it may have become a new file", lost, nil)
	row("there is no new file", none, func(f *facts) { f.changes = edited })
	row("the new file is spared", none, func(f *facts) { f.changes = []Change{{Path: "config/key", IsUsers: true}} })
	row("the new file has its filter", none, func(f *facts) { f.filters = covered })
	row("the new file has another filter", lost, func(f *facts) { f.filters = map[string]string{"config/key": "strip"} })
	row("only one of two new files has its filter", lost, func(f *facts) { f.changes, f.filters = two, covered })
	row("it was found with its filter", none, func(f *facts) { f.changes, f.places, f.filters = two, moved, covered })
	row("it was found without", lost, func(f *facts) { f.changes, f.places = edited, moved })
}
