package worktree

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

const (
	// maxErrorBytes limits git's words in an error.
	maxErrorBytes = 400

	// An editor or a shell's prompt can hold the lock of the index for a moment. It gets five seconds.
	maxLockWaits = 20
	lockWait     = 250 * time.Millisecond

	absentMode    = "000000"
	submoduleMode = "160000"
)

// call is one run of git.
type call struct {
	args   []string
	input  string
	index  string // the file that replaces the index; empty for none
	folder string // empty for the top of the worktree
}

// run is the only function that starts git. Like a job's program, git gets no Ctrl-C from the terminal, and does not
// outlive the runner.
func (w *Worktree) run(ctx context.Context, c call, stdout, stderr io.Writer, drain time.Duration) (child.Exit, error) {
	env := append(os.Environ(), "GIT_OPTIONAL_LOCKS=1") // git status must refresh the index, which read-tree relies on
	if c.index != "" {
		env = append(env, "GIT_INDEX_FILE="+c.index)
	}
	process, err := child.Start(ctx, child.Options{
		Command: append([]string{"git"}, c.args...), Dir: cmp.Or(c.folder, w.top), Env: env,
		Stdout: stdout, Stderr: stderr, KillAfter: w.KillAfter, DrainOutput: drain, Guard: w.Guard,
	})
	if err != nil {
		return child.Exit{}, fmt.Errorf("git cannot be started: %w", err)
	}
	process.WriteInput([]byte(c.input))
	return process.Wait(), nil
}

// output runs a command without hooks, and returns what it prints. It goes on after the end of ctx, because an
// interrupted runner must still put the folder in order. It waits for a locked index (WORK-8.8).
func (w *Worktree) output(ctx context.Context, c call) (string, error) {
	command := c.args[0]
	c.args = append([]string{"-c", "core.hooksPath=" + os.DevNull}, c.args...)
	for waits := 0; ; waits++ {
		var stdout, stderr bytes.Buffer
		exit, err := w.run(context.WithoutCancel(ctx), c, &stdout, &stderr, time.Minute) // a part of the output would mislead
		if err != nil || exit.Code == 0 {
			return strings.TrimSuffix(stdout.String(), "\n"), err
		}

		isLocked := strings.Contains(stderr.String(), "index.lock") // git names the file in every language
		if !isLocked || waits == maxLockWaits {
			return "", &gitError{command: command, words: cmp.Or(humanize.OneLine(stderr.String(), maxErrorBytes), exit.State)}
		}
		time.Sleep(lockWait) // git has no way to wait for this lock
	}
}

func (w *Worktree) git(ctx context.Context, args ...string) (string, error) {
	return w.output(ctx, call{args: args})
}

// gitError says that git has run, and failed.
type gitError struct{ command, words string }

func (e *gitError) Error() string { return "git " + e.command + " has failed: " + e.words }

func records(output string) []string {
	return strings.FieldsFunc(output, func(r rune) bool { return r == 0 })
}

// status describes the worktree. Its Skipped has the files that the job's baseline lists.
func (w *Worktree) status(ctx context.Context) (commits.Status, error) {
	output, err := w.git(ctx, "status", "--porcelain=v2", "-z", "--branch", "--no-ahead-behind", "--no-renames",
		"--untracked-files=all", "--ignored=matching", "--ignore-submodules=none")
	if err != nil {
		return commits.Status{}, err
	}

	status := parseStatus(output)
	status.IsMerging = status.IsMerging || w.hasUnfinishedOperation()
	status.Skipped = w.digestsOf(w.skipped)
	w.markSpared(status.Changes)
	return status, nil
}

func parseStatus(output string) (status commits.Status) {
	for _, record := range records(output) {
		switch kind, rest, _ := strings.Cut(record, " "); kind {
		case "#":
			if head, found := strings.CutPrefix(rest, "branch.oid "); found && head != "(initial)" {
				status.Head = head
			}
			if branch, found := strings.CutPrefix(rest, "branch.head "); found && branch != "(detached)" {
				status.Branch = branch
			}
		case "1":
			status.Changes = append(status.Changes, parseTrackedChange(rest))
		case "u":
			status.IsMerging = true
		case "?":
			name, isRepository := strings.CutSuffix(rest, "/") // git lists the files of any other folder
			status.Changes = append(status.Changes, commits.Change{Path: name, IsUnstaged: true, IsRepository: isRepository})
		case "!":
			status.Ignored = append(status.Ignored, rest)
		}
	}
	return status
}

// parseTrackedChange reads two letters for the index and the folder, the state of a submodule, three modes, two objects
// and the path.
func parseTrackedChange(record string) commits.Change {
	fields := strings.SplitN(record, " ", 8)
	inIndex, inFolder := fields[0][0], fields[0][1]
	return commits.Change{
		Path:         fields[7],
		Old:          entryOf(fields[2], fields[5]),
		IsStaged:     inIndex != '.',
		IsUnstaged:   inFolder != '.',
		IsDeleted:    fields[4] == absentMode,
		IsRepository: fields[1][0] == 'S',
	}
}

func entryOf(mode, object string) commits.Entry {
	if mode == absentMode {
		return commits.Entry{}
	}
	return commits.Entry{Mode: mode, Object: object}
}

// differences runs a command that compares commits or the index, and reads its raw format.
func (w *Worktree) differences(ctx context.Context, command string, args ...string) (changes []commits.Change, _ error) {
	format := []string{command, "--raw", "-z", "--no-abbrev", "--no-renames", "--ignore-submodules=none"}
	output, err := w.git(ctx, slices.Concat(format, args, []string{"--"})...)
	if err != nil {
		return nil, err
	}

	for pair := range slices.Chunk(records(output), 2) {
		fields := strings.Fields(strings.TrimLeft(pair[0], "\n:")) // two modes, two objects and a letter
		if len(pair) != 2 || len(fields) != 5 {
			return nil, fmt.Errorf("git %s has printed %q, which is no change of a file", command, pair[0])
		}
		changes = append(changes, commits.Change{
			Path:         pair[1],
			Old:          entryOf(fields[0], fields[2]),
			IsStaged:     true,
			IsDeleted:    fields[1] == absentMode,
			IsRepository: slices.Contains(fields[:2], submoduleMode),
		})
	}
	w.markSpared(changes)
	return changes, nil
}

func (w *Worktree) hasUnfinishedOperation() bool {
	return slices.ContainsFunc([]string{"MERGE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD", "rebase-merge", "rebase-apply"}, func(name string) bool {
		_, err := os.Stat(filepath.Join(w.gitFolder, name))
		return err == nil
	})
}

// skippedFiles returns those with the flag skip-worktree or assume-unchanged, whose changes git does not show.
func (w *Worktree) skippedFiles(ctx context.Context) (names []string, _ error) {
	output, err := w.git(ctx, "ls-files", "-v", "-z")
	for record := range strings.SplitSeq(output, "\x00") {
		tag, name, _ := strings.Cut(record, " ")
		if isAssumedUnchanged := tag >= "a"; tag == "S" || isAssumedUnchanged {
			names = append(names, name)
		}
	}
	return names, err
}

// updateIndex changes an index file, or the real one if that is empty.
func (w *Worktree) updateIndex(ctx context.Context, index string, staging commits.Staging) error {
	if len(staging.Reset) > 0 {
		var entries strings.Builder
		noObject := strings.Repeat("0", len(w.baseline.Head))
		for _, change := range staging.Reset {
			entries.WriteString(cmp.Or(change.Old.Mode, absentMode) + " " + cmp.Or(change.Old.Object, noObject) + "\t" + change.Path + "\x00")
		}
		if _, err := w.output(ctx, call{args: []string{"update-index", "-z", "--index-info"}, input: entries.String(), index: index}); err != nil {
			return err
		}
	}
	if len(staging.Add) == 0 {
		return nil
	}

	names := strings.Join(staging.Add, "\x00") + "\x00"
	_, err := w.output(ctx, call{args: []string{"update-index", "--add", "--remove", "--replace", "-z", "--stdin"}, input: names, index: index})
	return err
}

// moveHead points the branch to another commit, and leaves the index and the folder alone.
func (w *Worktree) moveHead(ctx context.Context, from, to string) error {
	_, err := w.git(ctx, "update-ref", "-m", "tundish work", "HEAD", to, from)
	return err
}
