package worktree

import (
	"cmp"
	"context"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// Unfinished says where the work of a job has gone.
type Unfinished struct {
	Branch        string   // empty if the job has changed nothing
	HasCommits    bool     // the branch has commits that were made on the runner's branch during the job
	DroppedCommit string   // see Work
	Place         string   // the folder with the files whose exact bytes no commit has; empty if there are none
	Uncovered     []string // the files that only the job's own rules have hidden, and that stay in the folder
	LeftBehind    []string // the other files that the job may have moved, and that stay in their new places
}

// SetAside moves the job's work and its agent's commits to a new branch, and restores the folder (WORK-8.5). The result
// is also valid after an error.
func (w *Worktree) SetAside(ctx context.Context, job commits.Job) (unfinished Unfinished, _ error) {
	work, err := w.Stage(ctx)
	unfinished.DroppedCommit = work.DroppedCommit // the commit is dropped, even if a later step failed
	if err != nil {
		return unfinished, err
	}

	hasCommits := w.head != w.baseline.Head
	if len(work.Changes) == 0 && !hasCommits {
		return unfinished, nil
	}

	index, err := w.indexWithout(ctx, work.spared)
	if err != nil {
		return unfinished, err
	}
	saved, err := w.commitIndex(ctx, index, job.UnfinishedMessage())
	if err != nil {
		return unfinished, err
	}
	if _, err := w.git(ctx, "update-ref", "refs/heads/"+job.UnfinishedBranch(saved), saved); err != nil {
		return unfinished, err
	}
	unfinished.Branch = job.UnfinishedBranch(saved)

	moves := w.undoableMoves(work)
	if unfinished.Place, err = w.restoreFiles(ctx, saved, slices.Concat(work.Changes, moves), job.UnfinishedName(saved)); err != nil {
		return unfinished, err
	}
	w.removeEmptyFolders(moves)

	if err := w.moveHead(ctx, w.head, w.baseline.Head); err != nil {
		return unfinished, err
	}
	w.head = w.baseline.Head
	unfinished.HasCommits = hasCommits

	// The work is undone by now, so even an incomplete status is used to name the uncovered files.
	status, err := w.status(ctx)
	w.baseline, unfinished.Uncovered = w.baseline.AfterUndoing(work.ignored, status)

	isUncovered := commits.SetOf(unfinished.Uncovered)
	for _, name := range work.Moved {
		if !isUncovered[name] && !isMissing(w.pathOf(name)) {
			unfinished.LeftBehind = append(unfinished.LeftBehind, name)
		}
	}
	return unfinished, err
}

// undoableMoves returns the files that some work has moved to ignored paths, each with the entry of its old path. Git
// restores that path, but would leave the moved file in the way of the next attempt. In doubt, a file stays (WORK-8.20).
func (w *Worktree) undoableMoves(work Work) (moves []commits.Change) {
	if len(work.Moved) == 0 {
		return nil
	}

	removed := map[string]commits.Entry{}
	for _, change := range work.Changes {
		if change.IsDeleted {
			removed[change.Path] = change.Old
		}
	}
	hasVanished := w.vanishedNames()

	for _, name := range work.Moved {
		entry, isRemovedFile := removed[w.originOf(name, w.tracked)]
		if !isRemovedFile || !w.wasVacant(name) {
			continue
		}

		// A removed file's inode can pass to another file of the same name, which then looks like an edited move. So an
		// edited file stays if it may be the user's, or a new file in one of the user's ignored folders.
		isUnedited := w.movedFrom(name) != ""
		mayBeUsers := hasVanished[path.Base(name)]
		isInOldFolder := w.inventory.paths[path.Dir(name)]
		if isUnedited || !mayBeUsers && !isInOldFolder {
			moves = append(moves, commits.Change{Path: name, Old: entry})
		}
	}
	return w.withoutPartialFolders(moves)
}

// withoutPartialFolders leaves a folder whole that a job has put into an ignored one, if another of its files must stay.
// It would be in the way even so.
func (w *Worktree) withoutPartialFolders(moves []commits.Change) []commits.Change {
	isUndoable, folders := map[string]bool{}, map[string]bool{}
	for _, file := range moves {
		isUndoable[file.Path] = true
		if folder := w.inventory.newFolderAbove(file.Path); folder != "" {
			folders[folder] = true
		}
	}

	mustStay := map[string]bool{}
	for folder := range folders {
		others := w.untrackedIn([]string{folder}, func(name string) bool { return !isUndoable[name] })
		mustStay[folder] = len(others) > 0
	}
	return slices.DeleteFunc(moves, func(file commits.Change) bool { return commits.IsWithin(file.Path, mustStay) })
}

// removeEmptyFolders does so above some files that are gone, as git does above its own, but spares the user's ignored
// folders. os.Remove would also delete a file that git has restored under such a folder's name.
func (w *Worktree) removeEmptyFolders(gone []commits.Change) {
	for _, file := range gone {
		folder := filepath.Dir(w.pathOf(file.Path))
		for folder != w.Folder && !w.inventory.paths[w.nameOf(folder)] && syscall.Rmdir(folder) == nil {
			folder = filepath.Dir(folder)
		}
	}
}

// restoreFiles undoes the changes that a commit has saved. Git finds each of their paths vacant, so it destroys nothing,
// whatever ignore rules, filters and line ends do (WORK-8.13). place is as in Unfinished, and also valid after an error.
func (w *Worktree) restoreFiles(ctx context.Context, saved string, changes []commits.Change, name string) (place string, _ error) {
	aside, err := newShelter(w.top, filepath.Join(w.commonFolder, undoneFolder), name)
	if err != nil {
		return "", err
	}

	if err = aside.vacate(changes); err == nil {
		err = w.switchTrees(ctx, saved)
	}
	if err != nil {
		aside.putBack()
		return aside.close(), err
	}
	aside.dropCommitted(changes)
	return aside.close(), nil
}

// switchTrees takes the index and the folder from a commit back to that of the baseline. It then enters the runner's
// folder again, which the job may have moved, and which git before 2.35 replaces if it becomes empty.
func (w *Worktree) switchTrees(ctx context.Context, saved string) error {
	const folderMode = 0o777 // as git creates them
	if err := os.MkdirAll(w.Folder, folderMode); err != nil {
		return err
	}
	readTree := call{
		args:   []string{"read-tree", "-m", "-u", "--no-recurse-submodules", saved, w.baseline.Head},
		folder: w.Folder, // a newer git spares its own folder, in which the user's shell is too
	}
	if _, err := w.output(ctx, readTree); err != nil {
		return err
	}
	return cmp.Or(os.MkdirAll(w.Folder, folderMode), os.Chdir(w.Folder))
}
