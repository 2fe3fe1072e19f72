// Package worktree runs git for tundish work --commit. It stages a job's work, and then commits that or sets it aside.
// Package commits decides which files are work. Begin at [Open].
//
// No command here removes or restores files in general. The only one that writes to the folder goes from a tree that
// a branch already holds back to the commit at which the job began.
package worktree

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// Options are the arguments of Open.
type Options struct {
	Folder    string        // anywhere in the worktree; like UserPaths, it has no symbolic link among its folders
	UserPaths []string      // the files and folders that are never a job's work
	Outputs   []fs.FileInfo // the same for files that are open, and may have any name
	Guard     *child.Guard
	KillAfter time.Duration
}

// Worktree is the folder of a runner, which no other runner commits in. Only one goroutine may use it at a time.
type Worktree struct {
	Options
	FirstCommit string // HEAD when it was opened
	WasLeftOpen bool   // the runner before this one was killed
	WantsSigned bool   // the user has told git to sign commits

	top, gitFolder string
	lock           *os.File // it is not empty while a runner has it

	baseline     commits.Baseline // of the present job
	skipped      []string         // the files that git was told to skip when that began
	ignored      filesByTime      // those that it was told to ignore
	ignoredNames []string         // the paths that those had
	head         string           // the commit on which the index was last staged
	edited       []string         // the spared files that then differed from it
}

// ObstacleError says why the runner leaves the folder as it is.
type ObstacleError struct{ commits.Obstacle }

func (*ObstacleError) Error() string { return "the runner cannot commit in this folder" }

func errorOf(obstacle commits.Obstacle) error {
	if obstacle.Cause == commits.NoObstacle {
		return nil
	}
	return &ObstacleError{obstacle}
}

// Open locks a worktree, and checks that a job can begin in it (WORK-8.1). The caller must close it.
func Open(ctx context.Context, options Options) (*Worktree, error) {
	w := &Worktree{Options: options}
	folders, err := w.output(ctx, call{args: []string{"rev-parse", "--show-toplevel", "--absolute-git-dir"}, folder: options.Folder})
	if _, hasRun := errors.AsType[*gitError](err); hasRun {
		return nil, newRefusal("--commit needs a git repository", err, "run git init and commit your files, or leave out --commit")
	} else if err != nil {
		return nil, newRefusal("--commit needs git", err, "install it, or leave out --commit")
	}
	w.top, w.gitFolder, _ = strings.Cut(filepath.FromSlash(folders), "\n")

	if err := w.takeLock(); err != nil {
		return nil, err
	}
	if err := w.checkSetUp(ctx); err != nil {
		_ = w.lock.Close() // the mark of a killed runner stays
		return nil, err
	}
	if _, err := w.lock.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0); err != nil {
		return nil, errors.Join(err, w.lock.Close())
	}
	return w, nil
}

func newRefusal(text string, cause error, remedy string) error {
	return &domain.Error{Code: domain.Invalid, Text: text, Err: cause, Remedy: remedy}
}

func (w *Worktree) takeLock() (err error) {
	if w.lock, err = os.OpenFile(filepath.Join(w.gitFolder, "tundish-work"), os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return newRefusal("--commit cannot write to the repository", err, "run it as the repository's owner, and outside of any sandbox")
	}
	if !filelock.Try(w.lock) {
		_ = w.lock.Close() // nothing was written
		return newRefusal("another runner commits in "+w.top, nil, "wait for its end, or to give this one a folder of its own, run git worktree add")
	}

	mark, err := w.lock.Stat()
	w.WasLeftOpen = err == nil && mark.Size() > 0
	return nil
}

func (w *Worktree) checkSetUp(ctx context.Context) (err error) {
	if w.baseline.Branch, err = w.git(ctx, "branch", "--show-current"); err != nil {
		return err
	}
	if err := w.Begin(ctx); err != nil {
		return err
	}
	w.FirstCommit = w.baseline.Head

	for _, role := range []string{"GIT_AUTHOR_IDENT", "GIT_COMMITTER_IDENT"} {
		if _, err := w.git(ctx, "var", role); err != nil {
			return newRefusal("git does not know your name and address, which --commit needs", nil,
				"run git config --global user.name NAME, and then run git config --global user.email ADDRESS")
		}
	}
	if _, err := w.git(ctx, "show-ref", "--verify", "refs/heads/"+commits.UnfinishedFolder); err == nil {
		return newRefusal("the branch "+commits.UnfinishedFolder+" takes the name below which --commit keeps failed work", nil,
			"run git branch -m "+commits.UnfinishedFolder+" "+commits.UnfinishedFolder+"-work")
	}

	signs, _ := w.git(ctx, "config", "--bool", "commit.gpgsign") // it fails if that is not set
	w.WantsSigned = signs == "true"
	return nil
}

// Close lets another runner use the worktree.
func (w *Worktree) Close() {
	os.Remove(w.ownIndexPath())
	_ = w.lock.Truncate(0) // at worst, the next runner waits for a job of another
	_ = w.lock.Close()
}

// Branch returns the one on which the runner commits.
func (w *Worktree) Branch() string { return w.baseline.Branch }

// Begin notes the state in which a job finds the folder. It fails if somebody has changed files or the branch.
func (w *Worktree) Begin(ctx context.Context) (err error) {
	if w.skipped, err = w.skippedFiles(ctx); err != nil {
		return err
	}
	status, err := w.status(ctx)
	if err != nil {
		return err
	}
	if err := errorOf(w.baseline.ObstacleToStart(status)); err != nil {
		return err
	}

	w.baseline = w.baseline.Next(status)
	w.ignored = w.identify(status.Ignored)
	w.ignoredNames = status.Ignored
	w.head = status.Head
	return nil
}

// FindCommit returns the commit that an earlier runner has made for a job, or "". It reads only the history since the
// job was published.
func (w *Worktree) FindCommit(ctx context.Context, job commits.Job) (string, error) {
	output, err := w.git(ctx, "log", "-z", "--no-show-signature", "--format=%H %at %B", "--max-age="+strconv.FormatInt(job.CreatedAt, 10),
		"--fixed-strings", "--grep="+job.Trailer(), "HEAD", "--")
	for _, record := range records(output) {
		id, rest, _ := strings.Cut(record, " ")
		seconds, message, _ := strings.Cut(rest, " ")
		authoredAt, _ := strconv.ParseInt(seconds, 10, 64) // a commit without a time is old
		if job.IsFinishedBy(commits.Commit{ID: id, Message: message, AuthoredAt: authoredAt}) {
			return id, nil
		}
	}
	return "", err
}
