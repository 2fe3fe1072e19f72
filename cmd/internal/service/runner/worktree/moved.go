package worktree

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/cmd/internal/lib/birth"
)

// This file follows the tracked files that a move could otherwise take out of git (WORK-8.18).

// unstagedMoves returns the tracked files that were moved without git, and that its status lists only as ignored. A job
// that edits the ignore rules may mean to stop tracking it.
func (w *Worktree) unstagedMoves(status commits.Status) []commits.Change {
	newlyIgnored := w.newlyIgnored(status)
	if len(newlyIgnored) == 0 || len(w.missingAmong(w.tracked.all)) == 0 || w.hasEditedIgnoreRules(status) {
		return nil
	}

	return w.untrackedIn(newlyIgnored, func(name string) bool {
		return w.wasTracked[name] || commits.StaysTracked(w.movedFrom(name), name)
	})
}

func (w *Worktree) newlyIgnored(status commits.Status) []string {
	isOld := func(name string) bool { return w.originOf(name, w.ignored) == name }
	return slices.DeleteFunc(slices.Clone(status.Ignored), isOld)
}

// possibleMoves returns the ignored files that may be ones that the job's work removes: those that it has renamed, and
// namesakes that it has moved or written. They stay out of git, so the runner names them (WORK-8.19).
func (w *Worktree) possibleMoves(status commits.Status, work []commits.Change) (names []string) {
	removals := commits.Removals(work)
	if len(removals) == 0 {
		return nil
	}

	staged := map[string]bool{}
	for _, change := range work {
		staged[change.Path] = true
	}
	namesakes := w.untrackedIn(status.Ignored, func(name string) bool {
		isNamesake := len(removals[path.Base(name)]) > 0 && !staged[name]
		return isNamesake && (w.originOf(name, w.tracked) != "" || w.wasWrittenByJob(name))
	})
	renamed := w.untrackedIn(w.newlyIgnored(status), func(name string) bool { return !staged[name] && w.movedFrom(name) != "" })

	mayBeRewritten := commits.SetOf(commits.RewrittenMoves(work, namesakes))
	for _, file := range slices.Concat(namesakes, renamed) {
		if mayBeRewritten[file.Path] || w.movedFrom(file.Path) != "" {
			names = append(names, file.Path)
		}
	}
	return names
}

// clockTick is how far the times of a file can lag.
const clockTick = 10 * time.Millisecond

func (w *Worktree) wasWrittenByJob(name string) bool {
	info, err := os.Lstat(w.pathOf(name))
	if err != nil {
		return false
	}
	return info.ModTime().After(w.beganAt.Add(-clockTick))
}

// untrackedIn returns the selected files at or below some ignored paths.
func (w *Worktree) untrackedIn(ignored []string, selects func(name string) bool) (changes []commits.Change) {
	visit := func(fullPath string, entry fs.DirEntry, _ error) error {
		name := w.nameOf(fullPath)
		isFile := entry != nil && !entry.IsDir()
		if isFile && selects(name) {
			changes = append(changes, commits.Change{Path: name, IsUnstaged: true, IsUntracked: true})
		}
		return nil
	}
	for _, name := range ignored {
		_ = filepath.WalkDir(w.pathOf(name), visit) // visit returns no error
	}
	return changes
}

// hasEditedIgnoreRules reports whether the job has written a .gitignore that git shows. Moving one does not count.
func (w *Worktree) hasEditedIgnoreRules(status commits.Status) bool {
	const rulesFile = ".gitignore"
	isEdited := func(name string) bool {
		return path.Base(name) == rulesFile && !isMissing(w.pathOf(name)) && w.uneditedOriginOf(name, w.tracked) == ""
	}
	return slices.ContainsFunc(status.Changes, func(change commits.Change) bool { return isEdited(change.Path) }) ||
		slices.ContainsFunc(w.tracked.byBase[rulesFile], func(file knownFile) bool { return isEdited(file.name) })
}

// markTracked sets WasTracked. It remembers those paths, because the job or its check may still edit the files.
func (w *Worktree) markTracked(changes []commits.Change) {
	for _, name := range w.baseline.StagedMoves(changes) {
		w.wasTracked[name] = true
	}

	for i, change := range changes {
		if change.IsUntracked && w.movedFrom(change.Path) != "" {
			w.wasTracked[change.Path] = true
		}
		changes[i].WasTracked = w.wasTracked[change.Path] && w.uneditedOriginOf(change.Path, w.ignored) == ""
	}
}

// movedFrom returns the tracked path that a file has left, or "". A file that was replaced since then has none.
func (w *Worktree) movedFrom(name string) string {
	origin := w.originOf(name, w.tracked)
	if origin == "" || !isMissing(w.pathOf(origin)) {
		return ""
	}
	if w.uneditedOriginOf(name, w.tracked) != "" {
		return origin
	}

	// A new file can inherit the identity of a deleted one, so an edited file must also be older than the job.
	predatesJob := birth.IsBefore(w.pathOf(name), w.beganAt.Add(-clockTick))
	if predatesJob && commits.StaysTrackedIfEdited(origin, name) {
		return origin
	}
	return ""
}
