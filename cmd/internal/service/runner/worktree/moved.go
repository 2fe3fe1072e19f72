package worktree

import (
	"io/fs"
	"path"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// This file follows the tracked files that a move could otherwise take out of git (WORK-8.18).

// unstagedMoves returns the tracked files that were moved without git, and that its status lists only as ignored. A job
// that edits the ignore rules may mean to stop tracking it.
func (w *Worktree) unstagedMoves(status commits.Status) (changes []commits.Change) {
	isOld := func(name string) bool { return w.originOf(name, w.ignored) == name }
	newlyIgnored := slices.DeleteFunc(slices.Clone(status.Ignored), isOld)
	if len(newlyIgnored) == 0 || len(w.missingAmong(w.tracked.all)) == 0 || w.hasEditedIgnoreRules(status) {
		return nil
	}

	visit := func(fullPath string, entry fs.DirEntry, _ error) error {
		name := w.nameOf(fullPath)
		isFile := entry != nil && !entry.IsDir()
		if isFile && commits.StaysTracked(w.movedFrom(name), name) {
			changes = append(changes, commits.Change{Path: name, IsUnstaged: true, IsUntracked: true})
		}
		return nil
	}
	for _, name := range newlyIgnored {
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

// movedFrom returns the tracked path that an unedited file has left, or "".
func (w *Worktree) movedFrom(name string) string {
	if origin := w.uneditedOriginOf(name, w.tracked); origin != "" && isMissing(w.pathOf(origin)) {
		return origin
	}
	return ""
}
