package commits

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// notebookFilter drops the outputs of notebooks, and encrypts nothing.
const notebookFilter = "nbstripout"

// MayConceal reports whether a value of git's attribute filter may keep a file's content out of commits. LFS only stores
// it elsewhere.
func MayConceal(filter string) bool {
	return !slices.Contains([]string{"unspecified", "unset", "set", "", "lfs"}, filter)
}

// MayLoseFilter reports whether some changes can have taken a file away from its filter, by moving it or by changing the
// rules.
func (b Baseline) MayLoseFilter(changes []Change) bool {
	return len(b.filters) > 0 && slices.ContainsFunc(changes, func(change Change) bool {
		isGone := change.IsDeleted && b.filters[change.Path] != ""
		return isGone || path.Base(change.Path) == ".gitattributes"
	})
}

// ObstacleInFilters returns the files that might enter git in clear text (WORK-8.15). places has the present path of each
// file of the baseline, under its old one. It lacks those that were not found, each of which may have become any new
// file, or only a namesake if it is a notebook. filters has the present filter of those paths and of the changed ones.
func (b Baseline) ObstacleInFilters(changes []Change, places, filters map[string]string) Obstacle {
	work, _ := b.Split(changes)
	newFiles := pathsOf(work, Change.IsNew)

	var lost []string
	for _, name := range slices.Sorted(maps.Keys(b.filters)) {
		candidates := newFiles
		place, isFound := places[name]
		isNotebook := b.filters[name] == notebookFilter
		isConverted := !strings.Contains(path.Base(place), path.Ext(name))
		switch {
		case isNotebook && !isFound:
			candidates = pathsOf(work, func(change Change) bool { return change.IsNew() && path.Base(change.Path) == path.Base(name) })
		case isNotebook && isConverted:
			continue
		case isFound:
			candidates = []string{place}
		}

		lacksFilter := func(candidate string) bool { return filters[candidate] != b.filters[name] }
		if slices.ContainsFunc(candidates, lacksFilter) {
			lost = append(lost, name)
		}
	}
	return obstacleIf(LostFilter, lost)
}
