package worktree

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// maxRestorings bounds how often restoring a .gitignore may uncover further files.
const maxRestorings = 10

// Work is what a job has changed since it began.
type Work struct {
	Changes       []commits.Change
	Exposed       []string // the files that the job has taken out of .gitignore, and that stay out of git
	DroppedCommit string   // the last of the job's own commits, if those have just been undone and their result is staged

	ignored []string
}

// Stage puts the job's work into the index, and returns it.
func (w *Worktree) Stage(ctx context.Context) (work Work, _ error) {
	status, err := w.status(ctx)
	if err != nil {
		return work, err
	}
	keepsCommits, err := w.inspect(ctx, status)
	if err != nil {
		return work, err
	}

	if !keepsCommits {
		work.DroppedCommit = status.Head
		if err := w.moveHead(ctx, status.Head, w.baseline.Head); err != nil {
			return work, err
		}
		if status, err = w.status(ctx); err != nil {
			return work, err
		}
		if err := errorOf(w.baseline.ObstacleToStaging(status, nil)); err != nil {
			return work, err
		}
	}

	w.head = status.Head
	w.edited = w.baseline.SparedEdits(status)
	if err := w.updateIndex(ctx, "", w.baseline.Stage(status)); err != nil {
		return work, err
	}
	changes, err := w.differences(ctx, "diff-index", "--cached", w.baseline.Head)
	work.Changes, _ = w.baseline.Split(changes)
	work.Exposed = w.baseline.Exposed(status)
	work.ignored = status.Ignored
	return work, err
}

// inspect returns an error if the work must not be staged, and otherwise says whether the agent's own commits stay.
func (w *Worktree) inspect(ctx context.Context, status commits.Status) (keepsCommits bool, _ error) {
	if err := errorOf(w.baseline.ObstacleToStaging(status, nil)); err != nil || status.Head == w.head {
		return true, err
	}

	committed, err := w.differences(ctx, "log", "-m", "--format=", "--no-show-signature", w.baseline.Head+".."+status.Head)
	if err != nil {
		return false, err
	}
	lost, err := w.git(ctx, "rev-list", "--max-count=1", status.Head+".."+w.baseline.Head, "--")
	if err != nil {
		return false, err
	}
	return w.baseline.KeepsCommits(lost == "", committed), errorOf(w.baseline.ObstacleToStaging(status, committed))
}

// LargeFiles returns the new files of some work that exceed commits.LargeFileBytes.
func (w *Worktree) LargeFiles(work Work) (names []string) {
	for _, change := range work.Changes {
		if change.Old != (commits.Entry{}) {
			continue
		}
		if file, err := os.Lstat(w.pathOf(change.Path)); err == nil && file.Size() > commits.LargeFileBytes {
			names = append(names, change.Path)
		}
	}
	return names
}

// CommitResult says what git commit and its hooks have done.
type CommitResult struct {
	ID          string // empty if there is no commit
	IsRewritten bool   // a hook has changed files, which are now staged; there is then no commit
}

// Commit commits the staged work without a signature, and lets the hooks print (WORK-8.9). The end of ctx stops them.
//
// If they change files, the commit is undone, so that the caller can check those. With acceptsRewrite, it stays if they
// have also added their changes to it.
func (w *Worktree) Commit(ctx context.Context, message string, acceptsRewrite bool, stdout, stderr io.Writer) (result CommitResult, _ error) {
	index, err := w.indexWithOnlyWork(ctx, w.head)
	if err != nil {
		return result, err
	}
	if err := w.hideSparedEdits(ctx, index); err != nil {
		return result, err
	}
	args := []string{"commit", "--quiet", "--no-gpg-sign", "--allow-empty", "--cleanup=whitespace", "--file=-"} // the agent may have committed all
	if _, err := w.run(ctx, call{args: args, input: message, index: index}, stdout, stderr, time.Second); err != nil && ctx.Err() == nil {
		return result, err
	}

	status, err := w.status(ctx) // the exit code would not tell whether an interrupted git has committed
	if err == nil && status.Head != w.head && status.Branch == w.Branch() {
		status, err = w.takeSparedFilesOut(ctx, status, index)
	}
	if err != nil {
		return result, err
	}
	if err := errorOf(w.baseline.ObstacleToStaging(status, nil)); err != nil {
		return result, err
	}
	if status.Head != w.head {
		result.ID = status.Head
	}
	leftovers, _ := w.baseline.Split(status.Changes)
	isUnstaged := func(change commits.Change) bool { return change.IsUnstaged }
	if hasLeftovers := result.ID != "" && len(leftovers) > 0; !hasLeftovers && !slices.ContainsFunc(leftovers, isUnstaged) {
		return result, nil
	}
	return w.afterRewrite(ctx, status, acceptsRewrite)
}

// hideSparedEdits tells git to skip those files in a copy of the index. Hooks such as pre-commit take unstaged changes out
// of the folder while they run, and do not put them back if they are stopped.
func (w *Worktree) hideSparedEdits(ctx context.Context, index string) error {
	if len(w.edited) == 0 {
		return nil
	}
	names := strings.Join(w.edited, "\x00") + "\x00"
	_, err := w.output(ctx, call{args: []string{"update-index", "--skip-worktree", "-z", "--stdin"}, input: names, index: index})
	return err
}

// takeSparedFilesOut replaces a new commit into which a hook has put spared files, as git add --all does. index is the
// one that was committed. It returns the status afterward.
func (w *Worktree) takeSparedFilesOut(ctx context.Context, status commits.Status, index string) (commits.Status, error) {
	changes, err := w.differences(ctx, "diff-tree", "-r", w.head, status.Head)
	_, spared := w.baseline.Split(changes)
	if err != nil || len(spared) == 0 {
		return status, err
	}

	message, err := w.git(ctx, "log", "-1", "--no-show-signature", "--format=%B", status.Head, "--")
	if err != nil {
		return status, err
	}
	if err := w.updateIndex(ctx, index, commits.Staging{Reset: spared}); err != nil {
		return status, err
	}
	commit, err := w.commitIndex(ctx, index, message)
	if err != nil {
		return status, err
	}
	if err := w.moveHead(ctx, status.Head, commit); err != nil {
		return status, err
	}
	return w.status(ctx)
}

// afterRewrite stages what the hooks have changed, and decides whether the commit stays.
func (w *Worktree) afterRewrite(ctx context.Context, status commits.Status, acceptsRewrite bool) (CommitResult, error) {
	rewritten := CommitResult{IsRewritten: true}
	if err := w.updateIndex(ctx, "", w.baseline.Stage(status)); err != nil || status.Head == w.head {
		return rewritten, err
	}

	changes, err := w.differences(ctx, "diff-index", "--cached", status.Head)
	if err != nil {
		return rewritten, err
	}
	if leftovers, _ := w.baseline.Split(changes); acceptsRewrite && len(leftovers) == 0 {
		return CommitResult{ID: status.Head}, nil
	}
	return rewritten, w.moveHead(ctx, status.Head, w.head)
}

// Unfinished says where the work of a job has gone.
type Unfinished struct {
	Branches      []string
	HasCommits    bool   // the first branch has commits that were made on the runner's branch during the job
	DroppedCommit string // see Work
}

// SetAside moves the job's work and its agent's commits to a new branch, and restores the folder (WORK-8.5). Files that
// only the job's own .gitignore has hidden then appear, and get a further branch. The result is also valid after an
// error.
func (w *Worktree) SetAside(ctx context.Context, job commits.Job) (unfinished Unfinished, _ error) {
	for range maxRestorings {
		work, err := w.Stage(ctx)
		unfinished.DroppedCommit = cmp.Or(unfinished.DroppedCommit, work.DroppedCommit)
		if isRestored := len(work.Changes) == 0 && w.head == w.baseline.Head; isRestored || err != nil {
			return unfinished, err
		}
		if err := w.stageIgnoredSuccessors(ctx, work); err != nil {
			return unfinished, err
		}

		index, err := w.indexWithOnlyWork(ctx, w.baseline.Head)
		if err != nil {
			return unfinished, err
		}
		commit, err := w.commitIndex(ctx, index, job.UnfinishedMessage())
		if err != nil {
			return unfinished, err
		}
		branch := job.UnfinishedBranch(commit)
		if _, err := w.git(ctx, "update-ref", "refs/heads/"+branch, commit); err != nil {
			return unfinished, err
		}
		unfinished.Branches = append(unfinished.Branches, branch)

		hasCommits := w.head != w.baseline.Head
		if err := w.restore(ctx, commit); err != nil {
			return unfinished, err
		}
		unfinished.HasCommits = unfinished.HasCommits || hasCommits
	}
	return unfinished, nil
}

// stageIgnoredSuccessors stages the files that the job has taken out of git and then ignored, because restoring their old
// content would overwrite them.
func (w *Worktree) stageIgnoredSuccessors(ctx context.Context, work Work) error {
	var deleted, present []string
	for _, change := range work.Changes {
		if !change.IsDeleted {
			continue
		}
		deleted = append(deleted, change.Path)
		if file, err := os.Lstat(w.pathOf(change.Path)); err == nil && !file.IsDir() {
			present = append(present, change.Path)
		}
	}

	if err := errorOf(commits.ObstacleToRestoring(deleted, work.ignored)); err != nil {
		return err
	}
	return w.updateIndex(ctx, "", commits.Staging{Add: present})
}

// commitIndex makes a commit that no branch has yet. It runs no hook.
func (w *Worktree) commitIndex(ctx context.Context, index, message string) (commit string, _ error) {
	tree, err := w.output(ctx, call{args: []string{"write-tree"}, index: index})
	if err != nil {
		return "", err
	}
	return w.output(ctx, call{args: []string{"commit-tree", "--no-gpg-sign", "-p", w.head, tree}, input: message})
}

// restore undoes the changes that a commit has saved. Git refuses if one of those files has changed again.
func (w *Worktree) restore(ctx context.Context, saved string) error {
	switchTrees := call{
		args:   []string{"read-tree", "-m", "-u", "--no-recurse-submodules", saved, w.baseline.Head},
		folder: w.Folder, // git does not remove its own folder
	}
	if _, err := w.output(ctx, switchTrees); err != nil {
		return err
	}
	if err := w.moveHead(ctx, w.head, w.baseline.Head); err != nil {
		return err
	}
	w.head = w.baseline.Head
	return nil
}

func (w *Worktree) ownIndexPath() string { return filepath.Join(w.gitFolder, "tundish-index") }

// indexWithOnlyWork returns a copy of the index in which the spared files are those of a commit. So what the user has
// staged of them stays staged, and enters no commit.
func (w *Worktree) indexWithOnlyWork(ctx context.Context, commit string) (index string, _ error) {
	changes, err := w.differences(ctx, "diff-index", "--cached", commit)
	if err != nil {
		return "", err
	}
	_, spared := w.baseline.Split(changes)

	index = w.ownIndexPath()
	os.Remove(index + ".lock") // a killed git may have left it
	if err := copyIndex(filepath.Join(w.gitFolder, "index"), index); err != nil {
		return "", err
	}
	return index, w.updateIndex(ctx, index, commits.Staging{Reset: spared})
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
