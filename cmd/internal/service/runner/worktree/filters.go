package worktree

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// filtersOf returns the filter of each of the files that may be encrypted or stripped in git.
func (w *Worktree) filtersOf(ctx context.Context, names []string) (map[string]string, error) {
	filters := map[string]string{}
	if len(names) == 0 {
		return filters, nil
	}

	output, err := w.output(ctx, call{args: []string{"check-attr", "-z", "--stdin", "filter"}, input: joinRecords(names)})
	if err != nil {
		return nil, err
	}

	for fields := range slices.Chunk(strings.Split(output, "\x00"), 3) { // the path, the attribute and its value
		if len(fields) == 3 && commits.MayConceal(fields[2]) {
			filters[fields[0]] = fields[2]
		}
	}
	return filters, nil
}

// checkFilters returns an error if staging some changes might put into git what a filter has kept out (WORK-8.15).
// It then unstages all work. Deletions must be staged, because git reads a missing .gitattributes from the index.
func (w *Worktree) checkFilters(ctx context.Context, changes []commits.Change) error {
	if !w.baseline.MayLoseFilter(changes) {
		return nil
	}

	places := map[string]string{} // by the old name
	for _, file := range w.filtered.all {
		if !isMissing(w.pathOf(file.name)) {
			places[file.name] = file.name
		}
	}
	var names []string
	for _, change := range changes {
		names = append(names, change.Path)
		if origin := w.originOf(change.Path, w.filtered); origin != "" {
			places[origin] = change.Path
		}
	}

	filters, err := w.filtersOf(ctx, slices.AppendSeq(names, maps.Values(places)))
	if err != nil {
		return err
	}
	obstacle := errorOf(w.baseline.ObstacleInFilters(changes, places, filters))
	if obstacle == nil {
		return nil
	}

	// What the agent has staged would stay in clear text, even after the user has corrected the rules.
	work, _ := w.baseline.Split(changes)
	return cmp.Or(w.resetEntries(ctx, "", work), obstacle)
}
