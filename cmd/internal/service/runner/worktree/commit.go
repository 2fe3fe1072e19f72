package worktree

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// CommitResult says what git commit and its hooks have done.
type CommitResult struct {
	ID string // empty if there is no commit
	// IsRewritten says that a hook has changed files, which are now staged. There is then a commit only if that has them,
	// and the caller must check it.
	IsRewritten bool

	parent string
}

// Commit commits the work that was last staged, without a signature, and lets the hooks print (WORK-8.9). The end of ctx
// stops them.
func (w *Worktree) Commit(ctx context.Context, work Work, message string, stdout, stderr io.Writer) (CommitResult, error) {
	if work.IsCommitted {
		return w.commitNothing(ctx, message)
	}

	uncommitted, spared := work.Changes, work.spared
	if hasOwnCommits := w.head != w.baseline.Head; hasOwnCommits {
		changes, err := w.differences(ctx, "diff-index", "--cached", w.head)
		if err != nil {
			return CommitResult{}, err
		}
		uncommitted, spared = w.baseline.Split(changes)
	}
	if len(uncommitted) == 0 {
		return w.commitNothing(ctx, message)
	}

	index, err := w.indexWithout(ctx, spared)
	if err != nil {
		return CommitResult{}, err
	}
	if err := w.hideSparedEdits(ctx, index); err != nil {
		return CommitResult{}, err
	}
	args := []string{"commit", "--quiet", "--no-gpg-sign", "--cleanup=whitespace", "--file=-"}
	if _, err := w.run(ctx, call{args: args, input: message, index: index, runsHooks: true}, stdout, stderr, time.Second); err != nil && ctx.Err() == nil {
		return CommitResult{}, err
	}
	return w.afterHooks(ctx, index)
}

// commitNothing adds an empty commit to the agent's own. It runs no hook, because hooks expect changes: one that stashes
// and pops would pop an old stash of the user's.
func (w *Worktree) commitNothing(ctx context.Context, message string) (CommitResult, error) {
	commit, err := w.commitTree(ctx, w.head+"^{tree}", message)
	if err != nil {
		return CommitResult{}, err
	}
	if err := w.moveHead(ctx, w.head, commit); err != nil {
		return CommitResult{}, err
	}
	return CommitResult{ID: commit}, nil
}

// afterHooks finds out what git commit has done. Its exit code would not tell whether an interrupted git has committed.
func (w *Worktree) afterHooks(ctx context.Context, index string) (result CommitResult, _ error) {
	status, err := w.status(ctx)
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
	return w.afterRewrite(ctx, status)
}

// takeSparedFilesOut replaces a new commit into which a hook has put spared files, as git add --all does. index is the
// one that was committed. It returns the status afterward.
func (w *Worktree) takeSparedFilesOut(ctx context.Context, status commits.Status, index string) (commits.Status, error) {
	changes, err := w.differences(ctx, "diff-tree", "-r", w.head, status.Head)
	if err != nil {
		return status, err
	}

	_, spared := w.baseline.Split(changes)
	if len(spared) == 0 {
		return status, nil
	}

	message, err := w.git(ctx, "log", "-1", "--no-show-signature", "--format=%B", status.Head, "--")
	if err != nil {
		return status, err
	}
	if err := w.resetEntries(ctx, index, spared); err != nil {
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

// afterRewrite stages what the hooks have changed. A commit that lacks some of that is undone. Any other stays for now,
// because a further hook may have pushed it.
func (w *Worktree) afterRewrite(ctx context.Context, status commits.Status) (CommitResult, error) {
	rewritten := CommitResult{IsRewritten: true}
	if err := w.stageChanges(ctx, status); err != nil || status.Head == w.head {
		return rewritten, err
	}

	changes, err := w.differences(ctx, "diff-index", "--cached", status.Head)
	if err != nil {
		return rewritten, err
	}
	if leftovers, _ := w.baseline.Split(changes); len(leftovers) > 0 {
		return rewritten, w.moveHead(ctx, status.Head, w.head)
	}
	return CommitResult{ID: status.Head, IsRewritten: true, parent: w.head}, nil
}

// Uncommit takes a rewritten commit off the branch. Its changes stay staged.
func (w *Worktree) Uncommit(ctx context.Context, made CommitResult) error {
	if wasDropped := w.head == w.baseline.Head; wasDropped {
		return nil
	}
	return w.moveHead(ctx, made.ID, made.parent)
}
