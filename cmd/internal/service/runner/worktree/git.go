package worktree

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

const (
	// maxErrorBytes limits git's words in an error.
	maxErrorBytes = 600

	// An editor or a shell's prompt can hold the lock of the index for a moment. It gets five seconds.
	maxLockWaits = 20
	lockWait     = 250 * time.Millisecond

	absentMode    = "000000"
	submoduleMode = "160000"
)

// settings returns those of git on which the runner's guarantees rest. They overrule the user's, even in hooks
// (WORK-8.17). A git that does not know one ignores it.
func settings(runsHooks bool) (flags []string) {
	all := []string{
		"core.ignoreStat=false",                    // or git would miss each later change of a file that it has staged
		"sparse.expectFilesOutsideOfPatterns=true", // or a sparse checkout would undo hideSparedEdits
		"gc.auto=0",              // it would see only our index, and prune what the user has staged
		"maintenance.auto=false", // the same
		"splitIndex.sharedIndexExpire=2.weeks.ago", // or writing our index could delete a part of the user's
		"i18n.commitEncoding=UTF-8",                // that of a job
		"i18n.logOutputEncoding=UTF-8",
		"log.diffMerges=separate", // the only format that differences reads
	}
	if !runsHooks { // those in the configuration do not depend on the path
		all = append(all, "core.hooksPath="+os.DevNull, "hook.reference-transaction.enabled=false", "hook.post-index-change.enabled=false")
	}

	for _, setting := range all {
		flags = append(flags, "-c", setting)
	}
	return flags
}

// call is one run of git.
type call struct {
	args      []string
	input     string
	index     string // the file that replaces the index; empty for none
	folder    string // empty for the top of the worktree
	runsHooks bool   // or asks where they are
}

// run is the only function that starts git. Like a job's program, git gets no Ctrl-C from the terminal, and does not
// outlive the runner.
func (w *Worktree) run(ctx context.Context, c call, stdout, stderr io.Writer, drain time.Duration) (child.Exit, error) {
	env := append(os.Environ(),
		"GIT_OPTIONAL_LOCKS=1", // git status must refresh the index, or each call would read the changed files again
		"GIT_EDITOR=:",         // as git commit tells its hooks
	)
	if c.index != "" {
		env = append(env, "GIT_INDEX_FILE="+w.pathForHooks(c.index))
	}
	process, err := child.Start(ctx, child.Options{
		Command: slices.Concat([]string{"git"}, settings(c.runsHooks), c.args), Dir: cmp.Or(c.folder, w.top), Env: env,
		Stdout: stdout, Stderr: stderr, KillAfter: w.KillAfter, DrainOutput: drain, Guard: w.Guard,
	})
	if err != nil {
		return child.Exit{}, fmt.Errorf("git cannot be started: %w", err)
	}
	process.WriteInput([]byte(c.input))
	return process.Wait(), nil
}

// output runs a command, and returns what it prints. It goes on after the end of ctx, because an
// interrupted runner must still put the folder in order. It waits for a locked index (WORK-8.8).
func (w *Worktree) output(ctx context.Context, c call) (string, error) {
	for waits := 0; ; waits++ {
		var stdout, stderr bytes.Buffer
		exit, err := w.run(context.WithoutCancel(ctx), c, &stdout, &stderr, time.Minute) // a part of the output would mislead
		if err != nil || exit.Code == 0 {
			return strings.TrimSuffix(stdout.String(), "\n"), err
		}

		isLocked := strings.Contains(stderr.String(), "index.lock") // git names the file in every language
		if !isLocked || waits == maxLockWaits {
			return "", &gitError{command: c.args[0], words: cmp.Or(humanize.OneLine(stderr.String(), maxErrorBytes), exit.State), code: exit.Code}
		}
		time.Sleep(lockWait) // git has no way to wait for this lock
	}
}

func (w *Worktree) git(ctx context.Context, args ...string) (string, error) {
	return w.output(ctx, call{args: args})
}

// lookUp runs a command that exits with 1 if it finds nothing. That is an answer, unlike any other failure.
func (w *Worktree) lookUp(ctx context.Context, c call) (output string, isFound bool, _ error) {
	const foundNothing = 1
	output, err := w.output(ctx, c)
	if failure, hasRun := errors.AsType[*gitError](err); hasRun && failure.code == foundNothing {
		return "", false, nil
	}
	return output, err == nil, err
}

// gitError says that git has run, and failed.
type gitError struct {
	command, words string
	code           int
}

func (e *gitError) Error() string { return "git " + e.command + " has failed: " + e.words }

func records(output string) []string {
	return strings.FieldsFunc(output, func(r rune) bool { return r == 0 })
}

func joinRecords(names []string) string { return strings.Join(names, "\x00") + "\x00" }

// resetEntries gives each path its Old entry, in an index file or in the real one if that is empty.
func (w *Worktree) resetEntries(ctx context.Context, index string, changes []commits.Change) error {
	if len(changes) == 0 {
		return nil
	}
	var entries strings.Builder
	noObject := strings.Repeat("0", len(w.baseline.Head))
	for _, change := range changes {
		entries.WriteString(cmp.Or(change.Old.Mode, absentMode) + " " + cmp.Or(change.Old.Object, noObject) + "\t" + change.Path + "\x00")
	}
	_, err := w.output(ctx, call{args: []string{"update-index", "-z", "--index-info"}, input: entries.String(), index: index})
	return err
}

// updateIndex runs that command with some flags for each of the names, of which there may be none.
func (w *Worktree) updateIndex(ctx context.Context, index string, names []string, flags ...string) error {
	if len(names) == 0 {
		return nil
	}
	args := slices.Concat([]string{"update-index"}, flags, []string{"-z", "--stdin"})
	_, err := w.output(ctx, call{args: args, input: joinRecords(names), index: index})
	return err
}

// moveHead points the branch to another commit, and leaves the index and the folder alone.
func (w *Worktree) moveHead(ctx context.Context, from, to string) error {
	_, err := w.git(ctx, "update-ref", "-m", "tundish work", "refs/heads/"+w.Branch(), to, from)
	return err
}
