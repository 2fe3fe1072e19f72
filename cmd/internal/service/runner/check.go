package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/cmd/internal/service/runner/worktree"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// stepFailure describes a check, a hook or a git commit that has not succeeded. Its texts show no secret.
type stepFailure struct {
	step    string // as the agent and the user read it
	state   string // such as "exit status 1"
	output  string // enough of its end for a repair
	excerpt string // for the job's error
}

// newStepFailure gives the failed tests and each output a share of the excerpt, so that warnings displace nothing.
func newStepFailure(step, state string, stdout, stderr *output) *stepFailure {
	const shareBytes = excerptBytes / 2
	var shares []string
	for _, printed := range []*output{stdout, stderr} {
		if !printed.isBlank() {
			shares = append(shares, printed.Censor(humanize.Ending(printed.longExcerpt(), shareBytes)))
		}
	}
	failed := commits.FailedTests(slices.Concat(linesOf(stdout.end), linesOf(stderr.end)))
	if len(failed) > 0 {
		named := domain.Truncate(stdout.Censor(stderr.Censor(strings.Join(failed, "\n"))), shareBytes)
		isNamed := func(line string) bool { return slices.Contains(strings.Split(named, "\n"), strings.TrimSpace(line)) }
		shares = append([]string{named}, slices.DeleteFunc(strings.Split(strings.Join(shares, "\n"), "\n"), isNamed)...)
	}

	return &stepFailure{
		step: step, state: state, excerpt: strings.Join(shares, "\n"),
		output: strings.TrimSpace(stdout.longExcerpt() + "\n" + stderr.longExcerpt()),
	}
}

// runCheck returns nil if the check passes. Its output passes through, and never means an outage (WORK-8.3).
func (r *runner) runCheck(ctx context.Context, env []string) (*stepFailure, error) {
	ctx, stop := withTimeLimit(ctx, r.Timeout)
	defer stop()

	command := []string{"/bin/sh", "-c", r.Check}
	if win.Is {
		command[0] = "sh" // that of Git for Windows
	}
	stdout, stderr := newOutput(), newOutput()
	process, err := child.Start(ctx, child.Options{
		Command: command, Env: env, Stdout: io.MultiWriter(stdout, r.Stdout), Stderr: io.MultiWriter(stderr, r.Stderr),
		KillAfter: killAfter, DrainOutput: time.Second, Guard: r.guard,
	})
	exit := child.Exit{WasStopped: true}
	switch {
	case err == nil:
		process.WriteInput(nil)
		exit = process.Wait()
	case ctx.Err() == nil:
		return nil, &domain.Error{Code: domain.Invalid, Text: "the shell for --check cannot be started", Err: err, Remedy: "install sh, or leave out --check"}
	}
	r.endLine(stdout, stderr)

	step := fmt.Sprintf("the check `%s`", r.Check)
	switch {
	case exit.WasStopped:
		return newStepFailure(step, context.Cause(ctx).Error(), stdout, stderr), nil
	case exit.Code != 0:
		return newStepFailure(step, exit.State, stdout, stderr), nil
	}
	return nil, nil
}

// checkBeforeJobs refuses a check that no job could pass, or whose files would enter each commit.
func (r *runner) checkBeforeJobs(ctx context.Context) error {
	r.Note("running the check before the first job")
	failure, err := r.runCheck(ctx, environment())
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil:
		return err
	case failure != nil:
		return newRefusal(fmt.Sprintf("the check %q fails before any job has run (%s)", r.Check, failure.state),
			"commit a repair, or choose a check that passes")
	}

	err = r.worktree.Begin(ctx, 0)
	if obstacle, ok := errors.AsType[*worktree.ObstacleError](err); ok && obstacle.Cause == commits.Uncommitted {
		return newRefusal(fmt.Sprintf("the check %q leaves changes that would enter each commit: %s", r.Check, listOf(obstacle.Paths)),
			"add them to .gitignore and commit that, or commit the changes")
	}
	return r.explain(err, "--commit cannot begin")
}

// checkAfterUndoing returns an error if an undone job has left the folder in a state in which no job could pass, such as
// without a package that it has uninstalled (WORK-8.16). One failure could be a flaky test's. The undone job itself may
// always try again, because what it has left, such as a compiled test, may only need its work to be redone.
func (j *committedJob) checkAfterUndoing(ctx context.Context) error {
	if j.undoneJob == 0 || j.undoneJob == j.ID {
		return nil
	}

	failure, err := j.repeatTrials(ctx)
	if failure != nil && ctx.Err() == nil {
		j.Note("%s has failed (%s); running it once more", failure.step, failure.state)
		failure, err = j.repeatTrials(ctx)
	}
	if err != nil {
		return err
	}
	if failure != nil {
		return newRefusal(fmt.Sprintf("%s fails since job %d was undone (%s)", failure.step, j.undoneJob, failure.state),
			"repair what that job has changed outside of git, such as installed packages or ignored files, and start the runner again")
	}

	j.undoneJob = 0
	return j.begin(ctx) // the check may have written ignored files
}

// repeatTrials runs what has passed before the first job: the check, and the hooks for this job's message.
func (j *committedJob) repeatTrials(ctx context.Context) (*stepFailure, error) {
	if j.Check != "" {
		j.Note("running the check, because job %d was undone", j.undoneJob)
		if failure, err := j.runCheck(ctx, environment()); err != nil || failure != nil {
			return failure, err
		}
	}
	if !j.hasAcceptedMessage[j.ID] {
		return nil, nil
	}
	return j.askHooks(ctx, j.facts())
}
