package worktree

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

func (w *Worktree) ownIndexPath() string { return filepath.Join(w.gitFolder, "tundish-index") }

// pathForHooks spells a path in git's folder as git commit does. In an ordinary repository that is relative, so that a
// hook whose tests make another repository does not share the index with that.
func (w *Worktree) pathForHooks(fullPath string) string {
	if isOrdinary := w.gitFolder == filepath.Join(w.top, ".git"); isOrdinary {
		return w.nameOf(fullPath)
	}
	return fullPath
}

// indexWithout returns a copy of the index in which some changes of spared files are undone. So what the user has staged
// of them stays staged, and enters no commit.
func (w *Worktree) indexWithout(ctx context.Context, spared []commits.Change) (index string, _ error) {
	index = w.ownIndexPath()
	os.Remove(index + ".lock") // a killed git may have left it
	if err := copyIndex(w.usersIndex, index); err != nil {
		return "", err
	}
	return index, w.resetEntries(ctx, index, spared)
}

// hideSparedEdits tells git to skip those files in a copy of the index. Hooks such as pre-commit take unstaged changes out
// of the folder while they run, and do not put them back if they are stopped.
func (w *Worktree) hideSparedEdits(ctx context.Context, index string) error {
	return w.updateIndex(ctx, index, w.edited, "--skip-worktree")
}

// commitIndex makes a commit that no branch has yet. It runs no hook.
func (w *Worktree) commitIndex(ctx context.Context, index, message string) (commit string, _ error) {
	tree, err := w.output(ctx, call{args: []string{"write-tree"}, index: index})
	if err != nil {
		return "", err
	}
	return w.commitTree(ctx, tree, message)
}

func (w *Worktree) commitTree(ctx context.Context, tree, message string) (commit string, _ error) {
	return w.output(ctx, call{args: []string{"commit-tree", "--no-gpg-sign", "-p", w.head, tree}, input: message})
}

// CheckIndex returns an error if git cannot write the index. git status does not notice that (WORK-8.12).
func (w *Worktree) CheckIndex(ctx context.Context) error {
	_, err := w.git(ctx, "update-index", "--force-write-index")
	if lock := w.usersIndex + ".lock"; err != nil && !isMissing(lock) {
		return newRefusal("--commit cannot begin, because git's index is locked", nil, "if no other git is running in this repository, remove "+lock)
	}
	return err
}

// copyIndex keeps the file's time, by which git knows whether it can trust those of the entries.
func copyIndex(from, to string) error {
	os.Remove(to)
	file, err := os.Stat(from)
	if errors.Is(err, fs.ErrNotExist) { // the repository has no file
		return nil
	} else if err != nil {
		return err
	}

	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.WriteFile(to, content, 0o600); err != nil {
		return err
	}
	return os.Chtimes(to, time.Time{}, file.ModTime())
}
