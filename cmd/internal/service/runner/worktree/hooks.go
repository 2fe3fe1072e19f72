package worktree

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// runHookFile is a git alias that runs the file of a hook. Git before 2.36 needs it, because it lacks git hook run.
const runHookFile = `alias.tundish-hook=!f() { test ! -x "$1" || "$@" >&2; }; f`

// findMessageHooks notes which of the hooks that judge a commit's message exist, as files or in the configuration.
func (w *Worktree) findMessageHooks(ctx context.Context) error {
	folder, err := w.output(ctx, call{args: []string{"rev-parse", "--git-path", "hooks"}, runsHooks: true})
	if err != nil {
		return err
	}
	w.hooksFolder = absolute(w.top, folder)

	events, _, err := w.lookUp(ctx, call{args: []string{"config", "--get-regexp", `^hook\..*\.event$`}})
	if err != nil {
		return err
	}

	for _, hook := range []string{"prepare-commit-msg", "commit-msg"} {
		if !isMissing(filepath.Join(w.hooksFolder, hook)) || slices.Contains(strings.Fields(events), hook) {
			w.messageHooks = append(w.messageHooks, hook)
		}
	}
	return nil
}

// HasMessageHooks reports whether TryMessage has anything to try.
func (w *Worktree) HasMessageHooks() bool { return len(w.messageHooks) > 0 }

// TryMessage gives a message to the hooks that would judge it, and returns the name of one that rejects it, or "". It
// commits nothing (WORK-8.12). It must follow Begin, and the end of ctx counts as a rejection.
func (w *Worktree) TryMessage(ctx context.Context, message string, output io.Writer) (rejecter string, _ error) {
	index, err := w.indexForTrials(ctx)
	if err != nil {
		return "", err
	}
	file := filepath.Join(w.gitFolder, "COMMIT_EDITMSG") // some hooks read that whatever their argument is
	if err := os.WriteFile(file, []byte(message), 0o666); err != nil {
		return "", err
	}

	for _, hook := range w.messageHooks {
		args := []string{"hook", "run", "--ignore-missing", hook, "--", w.pathForHooks(file)}
		if w.version < hookRunVersion {
			args = []string{"-c", runHookFile, "tundish-hook", filepath.Join(w.hooksFolder, hook), w.pathForHooks(file)}
		}
		if hook == "prepare-commit-msg" {
			args = append(args, "message") // the source, as after git commit --file
		}

		exit, err := w.run(ctx, call{args: args, index: index, runsHooks: true}, io.Discard, output, time.Second)
		if err != nil && ctx.Err() == nil {
			return "", err
		}
		if exit.Code != 0 || ctx.Err() != nil {
			return hook, nil
		}
	}
	return "", nil
}

// indexForTrials returns an index in which nothing is staged. All trials after one Begin share it.
func (w *Worktree) indexForTrials(ctx context.Context) (string, error) {
	if w.trialIndex != "" {
		return w.trialIndex, nil
	}

	index, err := w.indexWithout(ctx, w.stagedByUser)
	if err != nil {
		return "", err
	}
	if err := w.hideSparedEdits(ctx, index); err != nil {
		return "", err
	}
	w.trialIndex = index
	return index, nil
}
