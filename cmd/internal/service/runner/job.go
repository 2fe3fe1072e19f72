package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/exits"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

const (
	// lineBytes is how much of a line fits after "tundish: " and before an ellipsis, in 80 columns.
	lineBytes = 70
	// causeBytes limits the program's words in a message to the user.
	causeBytes = 200
)

// handle runs the program for a job, and returns the result for Consume. ctx is that of the run, and lease that
// of the handler. pause makes the runner take no job for a while.
func (r *runner) handle(ctx, lease context.Context, d app.Delivery, pause func()) error {
	job, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	defer context.AfterFunc(lease, func() { stop(context.Cause(lease)) })()
	if !r.beginJob(ctx, d.ID, stop) {
		return trouble.ErrGivenBack
	}
	defer r.endJob()

	r.noteStart(d)
	began := time.Now()
	result, err := r.runProgram(job, d)
	if err != nil {
		r.end(err)
		return trouble.ErrGivenBack
	}
	ran := time.Since(began)
	if result.Stop == exits.NotStopped && endsWithin(ctx, exits.ShutdownWait(ran)) {
		result.Stop = exits.ByShutdown
	}

	outcome := result.Outcome()
	if r.streak = r.streak.After(outcome, d.Attempt); r.streak.Pauses == 0 {
		r.withdrawPauseMessage(ctx)
	}
	switch outcome {
	case exits.Done:
		r.Note("job %d is done after %s", d.ID, humanize.Span(int64(ran.Seconds())))
		return trouble.DoneError{Note: result.note}
	case exits.Failed:
		return r.fail(ctx, d, result)
	case exits.Lost:
		r.Note("job %d was stopped: %s", d.ID, result.state)
		return errors.New(result.state)
	case exits.Postponed:
		pause()
		r.announcePause(ctx, d, result)
	case exits.Interrupted:
		r.Note("job %d was interrupted, and goes back to the queue", d.ID)
	}
	return trouble.ErrGivenBack
}

// endsWithin waits until ctx ends or the time has passed, and reports whether ctx has ended.
func endsWithin(ctx context.Context, wait time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(wait):
	}
	return ctx.Err() != nil
}

// beginJob shows a job to the watcher. It returns false if the run has ended since the job was leased.
func (r *runner) beginJob(ctx context.Context, item int64, stop context.CancelCauseFunc) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if ctx.Err() != nil {
		return false
	}
	r.activity = activity{started: r.activity.started + 1, item: item, stop: stop}
	return true
}

func (r *runner) endJob() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.activity = activity{started: r.activity.started, isPausing: r.streak.Pauses > 0}
	select {
	case r.jobEnded <- struct{}{}:
	default:
	}
}

func (r *runner) noteStart(d app.Delivery) {
	start := fmt.Sprintf("job %d starts: ", d.ID)
	if d.Attempt > 1 {
		start = fmt.Sprintf("job %d starts attempt %d: ", d.ID, d.Attempt)
	}
	r.Note("%s%s", start, humanize.OneLine(inputOf(d), lineBytes-len(start)))
}

// fail reports a failed attempt, and returns the job's error. It ends the run if the program seems broken.
func (r *runner) fail(ctx context.Context, d app.Delivery, result programResult) error {
	r.rereadRules(ctx)
	sequel := "it returns in " + humanize.Span(r.rules.Lease)
	if int64(d.Attempt) >= r.rules.MaxAttempts {
		sequel = "it is now a dead letter"
	}
	r.Note("job %d has failed (%s); %s", d.ID, result.state, sequel)
	if r.streak.GivesUp() {
		r.end(fmt.Errorf("gave up after %d jobs in a row had failed (%s); fix the cause, and start tundish work again",
			r.streak.Failures, humanize.OneLine(result.describe(), causeBytes)))
	}
	return errors.New(result.describe())
}

// announcePause prints that the runner pauses. Only the first pause in a row is worth a notification.
func (r *runner) announcePause(ctx context.Context, d app.Delivery, result programResult) {
	r.rereadRules(ctx)
	r.Note("job %d cannot run now; pausing for %s", d.ID, humanize.Span(r.rules.Lease))
	if r.streak.Pauses == 1 {
		cause := humanize.OneLine(cmp.Or(result.outage, result.describe()), causeBytes)
		r.pauseMessage = r.tellUser(ctx, fmt.Sprintf("A runner of the queue %s is pausing, and will retry job %d: %s", r.rules.Queue, d.ID, cause))
	}
}
