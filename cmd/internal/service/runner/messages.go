package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// maxTriedMessages is how many jobs have their messages tried before the first begins. A hook may take a second for each.
const maxTriedMessages = 100

func (r *runner) triesMessages() bool { return !r.SkipsHookTrial && r.worktree.HasMessageHooks() }

// tryMessages refuses to begin if a hook would reject the commit of an open job, whatever its agent did (WORK-8.12).
func (r *runner) tryMessages(ctx context.Context) error {
	jobs, err := r.firstOpenJobs(ctx)
	if err != nil || len(jobs) == 0 {
		return err
	}

	r.Note("trying %s with git's hooks", humanize.Count(int64(len(jobs)), "commit message"))
	for _, job := range jobs {
		switch failure, err := r.tryMessage(ctx, job); {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err != nil:
			return err
		case failure != nil:
			return r.newRejectionError(job, failure)
		}
	}
	return nil
}

func (r *runner) newRejectionError(job commits.Job, failure *stepFailure) error {
	rewording := "reword the first line of each such task"
	if r.File == nil {
		rewording = "cancel each such job, and publish it with another first line"
	}
	return newRefusal(fmt.Sprintf("%s fails for job %d, whose subject is %q (%s)", failure.step, job.ID, job.Subject(), failure.state),
		rewording+", or turn off a hook that needs a terminal; if the hook fails only because nothing is staged, add --no-hook-trial")
}

// firstOpenJobs returns up to maxTriedMessages of the jobs that this runner may get.
func (r *runner) firstOpenJobs(ctx context.Context) (jobs []commits.Job, _ error) {
	errEnough := errors.New("there are enough jobs")
	unfinished := app.List{Queue: r.Queue, Subscription: r.Subscription, Unacked: true, Limit: -1}
	err := r.service.Inbox.List(ctx, unfinished, func(item app.ItemView) error {
		job, err := r.service.Inbox.Job(ctx, item.ID)
		if wasCancelled := domain.CodeOf(err) == domain.NotFound; wasCancelled {
			return nil
		} else if err != nil {
			return err
		}

		state := job.State(r.Subscription)
		if isOpen := state != "done" && state != "dead" && state != "skipped"; isOpen {
			jobs = append(jobs, commits.Job{Queue: r.Queue, ID: item.ID, Text: inputOf(app.Delivery{Payload: item.Payload})})
		}
		if len(jobs) == maxTriedMessages {
			return errEnough
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		return jobs, nil
	}
	return jobs, err
}

// tryMessage returns nil if git's hooks accept the message of a job's commit. It asks them once for each job.
func (r *runner) tryMessage(ctx context.Context, job commits.Job) (*stepFailure, error) {
	if !r.triesMessages() || r.hasAcceptedMessage[job.ID] {
		return nil, nil
	}
	failure, err := r.askHooks(ctx, job)
	r.hasAcceptedMessage[job.ID] = failure == nil && err == nil
	return failure, err
}

// askHooks prints their words only if they reject the message.
func (r *runner) askHooks(ctx context.Context, job commits.Job) (*stepFailure, error) {
	ctx, stop := withTimeLimit(ctx, r.Timeout)
	defer stop()

	words := newOutput()
	hook, err := r.worktree.TryMessage(ctx, job.Message(), words)
	if err != nil || hook == "" {
		return nil, err
	}
	if !words.isBlank() {
		_, _ = fmt.Fprintln(r.Stderr, words.longExcerpt())
	}

	state := "the message was rejected"
	if ctx.Err() != nil {
		state = context.Cause(ctx).Error()
	}
	return newStepFailure("git's hook "+hook, state, newOutput(), words), nil
}
