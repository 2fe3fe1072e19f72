package commits

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.15
func TestWhichFiltersMayConceal(t *testing.T) {
	for filter, want := range map[string]bool{"git-crypt": true, "lfs": false, "nbstripout": true, "unspecified": false, "unset": false, "set": false, "": false} {
		if got := MayConceal(filter); got != want {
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

// Rules: WORK-8.15
func TestNotebookIsAnObstacleOnlyIfFoundWithoutItsFilter(t *testing.T) {
	const notebook = "nb/a.ipynb"
	type facts struct {
		newFile, filter string
		isSameFile      bool
	}
	row := table.Of(t, facts{newFile: "docs/b.ipynb", isSameFile: true}, func(f facts) string {
		places := map[string]string{}
		if f.isSameFile {
			places[notebook] = f.newFile
		}
		baseline := Baseline{filters: map[string]string{notebook: notebookFilter}}
		return describe(baseline.ObstacleInFilters([]Change{{Path: f.newFile}}, places, map[string]string{f.newFile: f.filter}))
	})
	lost, none := obstacle(LostFilter, notebook), obstacle(NoObstacle)

	row("it was moved", lost, nil)
	row("it has kept its filter", none, func(f *facts) { f.filter = notebookFilter })
	row("it has become a script", none, func(f *facts) { f.newFile = "nb/a.py" })
	row("it has become a backup", lost, func(f *facts) { f.newFile = "nb/a.ipynb.bak" })
	row("it was replaced", none, func(f *facts) { f.isSameFile = false })
	row("it was moved and rewritten", lost, func(f *facts) { *f = facts{newFile: "docs/a.ipynb"} })
}
