package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/cmd/internal/domain/exits"
	"github.com/tundish-go/tundish/cmd/internal/service/runner/worktree"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// commitRounds is how often the work of one try is offered to the hooks, which may reformat it the first time.
const commitRounds = 2

// stepFailure describes a check or a git commit that has not succeeded. Its texts show no secret.
type stepFailure struct {
	step   string // as the agent and the user read it
	state  string // such as "exit status 1"
	output string // its end
}

// committedJob is a job of a runner with --commit, through all the attempts for which the runner keeps it.
type committedJob struct {
	*runner
	app.Delivery        // with the present attempt
	repair       string // what that attempt reads after the job; empty if it begins in a clean folder
}

func (j *committedJob) facts() commits.Job {
	return commits.Job{Queue: j.Delivery.Queue, ID: j.ID, Text: inputOf(j.Delivery), CreatedAt: j.CreatedAt.Unix(), Attempt: j.Attempt}
}

// runAndCommit tries a job until it has a commit, is dead or must be given back (WORK-8). The folder is then clean,
// unless there is an error. run is the context of the run, and ctx that of the job.
func (j *committedJob) runAndCommit(run, ctx context.Context) (result programResult, err error) {
	if err := j.begin(ctx); err != nil {
		return result, err
	}
	if commit, err := j.worktree.FindCommit(ctx, j.facts()); err != nil || commit != "" {
		return programResult{commit: commit, note: "commit " + commits.Short(commit)}, err
	}

	for {
		if result, err = j.try(run, ctx); err != nil || result.commit != "" {
			return result, err
		}
		j.rereadRules(ctx)
		sequel := commits.SequelOf(result.fault, j.Attempt, j.rules.MaxAttempts)
		if sequel != commits.Repair {
			if result.branches, err = j.setAside(ctx); err != nil || sequel == commits.End {
				return result, err
			}
		}

		j.Attempt++
		if sequel == commits.Repair {
			j.Note("job %d has failed (%s); the next attempt repairs its work", j.ID, result.state)
			continue
		}
		j.Note("job %d has failed (%s); it starts again in %s", j.ID, result.state, humanize.Span(j.rules.Lease))
		if endsWithin(ctx, j.leaseLength()) {
			return result.stoppedBy(context.Cause(ctx)), nil
		}
		if err := j.begin(ctx); err != nil {
			return result, err
		}
	}
}

func (j *committedJob) begin(ctx context.Context) error {
	j.repair = ""
	return j.explain(j.worktree.Begin(ctx), fmt.Sprintf("job %d cannot begin", j.ID))
}

func (j *committedJob) explainLeftovers(err error) error {
	consequence := fmt.Sprintf("the work of job %d stays in the folder", j.ID)
	if _, isObstacle := errors.AsType[*worktree.ObstacleError](err); isObstacle || err == nil {
		return j.explain(err, consequence)
	}
	return fmt.Errorf("%s, because %w", consequence, err)
}

// try runs the program once. If that succeeds, it checks and commits the work.
func (j *committedJob) try(run, ctx context.Context) (programResult, error) {
	result, err := j.runner.try(run, ctx, j.Delivery, j.repair)
	if result.Outcome() == exits.Failed {
		result.fault = commits.ProgramFailed
	}
	if err != nil || result.Outcome() != exits.Done {
		return result, err
	}

	outcome, err := j.checkAndCommit(ctx)
	switch failure := outcome.failure; {
	case err != nil:
	case outcome.commit != "":
		result.commit, result.note = outcome.commit, j.noteOf(outcome, result.note)
	case ctx.Err() != nil:
		result = result.stoppedBy(context.Cause(ctx))
	case failure != nil:
		j.repair = commits.RepairRequest(failure.step, failure.state, failure.output)
		result.fault = commits.CheckFailed
		result.state = humanize.OneLine(failure.step, lineBytes) + ": " + failure.state
		result.lastLines = humanize.Ending(failure.output, excerptBytes)
	default:
		result.fault = commits.ChangedNothing
		result.state = "nothing was changed"
		result.lastLines = cmp.Or(result.note, result.lastLines)
	}
	return result, j.explainLeftovers(err)
}

// commitOutcome has either a commit or a failure. It has neither if the job has changed nothing.
type commitOutcome struct {
	work    worktree.Work
	commit  string
	failure *stepFailure
}

// checkAndCommit commits the job's work if the check and the hooks accept it. What a hook rewrites is checked again.
func (j *committedJob) checkAndCommit(ctx context.Context) (outcome commitOutcome, err error) {
	for round := 1; ; round++ {
		if outcome, err = j.stageAndCheck(ctx); err != nil || outcome.failure != nil || len(outcome.work.Changes) == 0 {
			return outcome, err
		}

		isLastRound := round == commitRounds
		hooks, stop := withTimeLimit(ctx, j.Timeout)
		stdout, stderr := newOutput(), newOutput()
		made, err := j.worktree.Commit(hooks, j.facts().Message(), isLastRound, stdout, stderr)
		state := "it was rejected"
		if hooks.Err() != nil {
			state = context.Cause(hooks).Error()
		} else if made.IsRewritten {
			state = "a hook changes files each time"
		}
		stop()

		if outcome.commit = made.ID; err != nil || made.ID != "" {
			return outcome, err
		}
		if !made.IsRewritten || isLastRound {
			outcome.failure = newStepFailure("git commit", state, stdout, stderr)
			return outcome, nil
		}
	}
}

// stageAndCheck stages the work before the check, so that it sees new files as git would, and again after it, because it
// may reformat them.
func (j *committedJob) stageAndCheck(ctx context.Context) (outcome commitOutcome, err error) {
	if outcome.work, err = j.stage(ctx); err != nil || len(outcome.work.Changes) == 0 || j.Check == "" {
		return outcome, err
	}
	if outcome.failure, err = j.runCheck(ctx, environmentOf(j.Delivery)); err != nil || outcome.failure != nil {
		return outcome, err
	}
	outcome.work, err = j.stage(ctx)
	return outcome, err
}

func (j *committedJob) stage(ctx context.Context) (worktree.Work, error) {
	work, err := j.worktree.Stage(ctx)
	j.noteDropped(work.DroppedCommit)
	return work, err
}

// noteDropped names a commit that no branch has any longer, because it may be the user's. commit is empty for none.
func (j *committedJob) noteDropped(commit string) {
	if commit != "" {
		j.Note("the commits of job %d become one, because they rewrite earlier ones or contain ignored files; the last was %s", j.ID, commits.Short(commit))
	}
}

// runCheck returns nil if the check passes. Its output never means an outage (WORK-8.3).
func (r *runner) runCheck(ctx context.Context, env []string) (*stepFailure, error) {
	ctx, stop := withTimeLimit(ctx, r.Timeout)
	defer stop()

	command := []string{"/bin/sh", "-c", r.Check}
	if win.Is {
		command[0] = "sh" // that of Git for Windows
	}
	stdout, stderr := newOutput(), newOutput()
	process, err := child.Start(ctx, child.Options{
		Command: command, Env: env, Stdout: stdout, Stderr: stderr, KillAfter: killAfter, DrainOutput: time.Second, Guard: r.guard,
	})
	exit := child.Exit{WasStopped: true}
	switch {
	case err == nil:
		process.WriteInput(nil)
		exit = process.Wait()
	case ctx.Err() == nil:
		return nil, &domain.Error{Code: domain.Invalid, Text: "the shell for --check cannot be started", Err: err, Remedy: "install sh, or leave out --check"}
	}

	step := fmt.Sprintf("the check `%s`", r.Check)
	switch {
	case exit.WasStopped:
		return newStepFailure(step, context.Cause(ctx).Error(), stdout, stderr), nil
	case exit.Code != 0:
		return newStepFailure(step, exit.State, stdout, stderr), nil
	}
	return nil, nil
}

func newStepFailure(step, state string, stdout, stderr *output) *stepFailure {
	return &stepFailure{step: step, state: state, output: strings.TrimSpace(stdout.longExcerpt() + "\n" + stderr.longExcerpt())}
}

// noteOf returns the note of a job that has a commit, and warns of what the user may not expect in that. words are the
// agent's.
func (j *committedJob) noteOf(outcome commitOutcome, words string) string {
	if exposed := outcome.work.Exposed; len(exposed) > 0 && !slices.Equal(exposed, j.notedExposed) {
		j.notedExposed = exposed
		j.Note("these files are no longer ignored, but stay out of this run's commits: %s", listOf(exposed))
	}

	note := "commit " + commits.Short(outcome.commit)
	if large := j.worktree.LargeFiles(outcome.work); len(large) > 0 {
		warning := fmt.Sprintf("adds %s over %d MB: %s", humanize.Count(int64(len(large)), "file"), commits.LargeFileBytes/1_000_000, listOf(large))
		j.Note("job %d %s", j.ID, warning)
		note += " " + domain.Truncate(warning, excerptBytes)
	}
	return strings.TrimSpace(note + "\n" + words)
}

func (j *committedJob) setAside(ctx context.Context) (branches []string, _ error) {
	unfinished, err := j.worktree.SetAside(ctx, j.facts())
	j.noteDropped(unfinished.DroppedCommit)
	for _, branch := range unfinished.Branches {
		j.Note("unfinished work of job %d is on the branch %s", j.ID, branch)
	}
	if unfinished.HasCommits {
		j.Note("the commits that were made during job %d, also any of yours, have moved from %s to %s", j.ID, j.worktree.Branch(), unfinished.Branches[0])
	}
	if missing := j.worktree.MissingIgnored(); len(missing) > 0 {
		j.Note("job %d has moved or removed ignored files, which the runner does not put back: %s", j.ID, listOf(missing))
	}
	return unfinished.Branches, j.explainLeftovers(err)
}
