package worktree

import (
	"context"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// This file follows the tracked files that a job moves to ignored paths (WORK-8.18).

// exceptionsAmong returns the tracked files that an ignore rule matches, either to ignore them or to keep them.
func (w *Worktree) exceptionsAmong(ctx context.Context, names []string) (exceptions []string, _ error) {
	if len(names) == 0 {
		return nil, nil
	}

	// The command refuses most of the magic of pathspecs, whether that comes from a name's first colon or from a variable.
	output, _, err := w.lookUp(ctx, call{
		args:      []string{"check-ignore", "-z", "--verbose", "--no-index", "--stdin"},
		input:     "./" + strings.Join(names, "\x00./") + "\x00",
		variables: []string{"GIT_LITERAL_PATHSPECS=0", "GIT_GLOB_PATHSPECS=0", "GIT_NOGLOB_PATHSPECS=0", "GIT_ICASE_PATHSPECS=0"},
	})
	if err != nil {
		return nil, err
	}

	for fields := range slices.Chunk(records(output), 4) { // the rule's file, line and pattern, and the path
		exceptions = append(exceptions, strings.TrimPrefix(fields[len(fields)-1], "./"))
	}
	return exceptions, nil
}

// unstagedMoves returns the files that stay tracked after a move without git, although its status lists them only as ignored.
func (w *Worktree) unstagedMoves(status commits.Status) []commits.Change {
	newlyIgnored := w.newlyIgnored(status)
	if len(newlyIgnored) == 0 || len(w.missingAmong(w.tracked.all)) == 0 {
		return nil
	}
	return w.untrackedIn(newlyIgnored, func(name string) bool { return w.baseline.StaysTracked(w.movedFrom(name), name) })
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
	origin := w.uneditedOriginOf(name, w.tracked)
	if origin == "" || !isMissing(w.pathOf(origin)) {
		return ""
	}
	return origin
}
