package commits

import (
	"maps"
	"path"
	"slices"
)

// MayEncrypt reports whether a value of git's attribute filter may keep a file's content out of commits. LFS only stores
// it elsewhere.
func MayEncrypt(filter string) bool {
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

// ObstacleInFilters returns the files that might enter git in clear text (WORK-8.15). present has the filter that each
// file of the baseline has now, wherever it is, under its old name. It lacks those that were not found, each of which
// may have become any new file.
func (b Baseline) ObstacleInFilters(changes []Change, present map[string]string) Obstacle {
	work, _ := b.Split(changes)
	hasNewFile := slices.ContainsFunc(work, Change.IsNew)

	var lost []string
	for _, name := range slices.Sorted(maps.Keys(b.filters)) {
		filter, isFound := present[name]
		if isFound && filter != b.filters[name] || !isFound && hasNewFile {
			lost = append(lost, name)
		}
	}
	return obstacleIf(LostFilter, lost)
}
