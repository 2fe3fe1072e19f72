package web

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/confirm"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// job is the item of a form, with what has become of it in the form's subscription.
type job struct {
	item inbox.Item
	jobs.Delivery
}

func (s *server) readJob(ctx context.Context, f form) (job, error) {
	view, err := s.Inbox.Item(ctx, f.item)
	if err != nil {
		return job{}, err
	}
	deliveries, err := service.Deliveries(ctx, s.Inbox, view.Item)
	if err != nil {
		return job{}, err
	}

	i := slices.IndexFunc(deliveries, func(d jobs.Delivery) bool { return d.Subscription == f.Get("subscription") })
	if i < 0 {
		return job{}, &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("the queue of item %d has no subscription %q", f.item, domain.Shorten(f.Get("subscription"))),
		}
	}
	return job{view.Item, deliveries[i]}, nil
}

// actOnJob is [form.actOnSeen] for the job that a form names. Both functions get a recent reading of that job.
func (s *server) actOnJob(
	ctx context.Context, f form, act func(app.SeenJob, job) (notice, error), newQuestion func(job) (question, error),
) (notice, error) {
	return f.actOnSeen(func(seen confirm.Version) (notice, error) {
		j, err := s.readJob(ctx, f)
		if err != nil {
			return notice{}, err
		}
		return act(app.SeenJob{Item: j.item.ID, Subscription: j.Subscription, Version: seen}, j)
	}, func() (question, error) {
		j, err := s.readJob(ctx, f)
		if err != nil {
			return question{}, err
		}
		return newQuestion(j)
	})
}

// newQuestion returns a question about the job, below its present state.
func (j job) newQuestion(fate, yes string, warnings ...string) question {
	return question{
		Present: service.DescribeJob(j.Delivery), version: confirm.OfJob(j.Delivery), Text: nameJob(j.item) + " " + fate + ".", Warnings: warnings, Yes: yes,
	}
}

// newStateError refuses an action that does not fit the job's present state. reason ends with the job.
func (j job) newStateError(reason string) error {
	text := fmt.Sprintf("nothing was changed, because %s, whose state is now “%s”", reason, j.State.Word())
	if j.Error != "" {
		text += fmt.Sprintf(" (last error: %s)", humanize.Ending(j.Error, errorBytes))
	}
	return &domain.Error{Code: domain.Claimed, Text: text, Remedy: "look at the job again"}
}

// nameJob returns the subject of a sentence about a job.
func nameJob(item inbox.Item) string { return nameItem("Job", item) }

// nameItem is nameJob with another noun.
func nameItem(noun string, item inbox.Item) string {
	return fmt.Sprintf("%s %d of %s, “%s”,", noun, item.ID, item.Queue, humanize.OneLine(service.ItemSummary(item), maxQuotedBytes))
}

// stopQuestion returns the question before a running job is taken from its holder (WEB-3.11).
func (j job) stopQuestion(f form, fate, yes string) (question, error) {
	if j.State != jobs.Running {
		return question{}, j.newStateError(fmt.Sprintf("%s no longer runs job %d", domain.Shorten(f.Get("as")), j.item.ID))
	}
	f.Set("as", j.Owner)
	return j.newQuestion(fate, yes, j.Owner+" is running it now. That work is stopped, which may take a while, and its changes are not undone."), nil
}

func (s *server) ackJob(ctx context.Context, f form) (notice, error) {
	act := func(seen app.SeenJob, j job) (notice, error) {
		if err := s.Inbox.AckSeen(ctx, seen, "marked as done by "+s.Person+" on the web page"); err != nil {
			return notice{}, err
		}
		return noticef("%s is marked as done.", nameJob(j.item)), nil
	}
	return s.actOnJob(ctx, f, act, func(j job) (question, error) {
		return j.stopQuestion(f, "will count as done, finished or not", "Mark it as done")
	})
}

func (s *server) nack(ctx context.Context, f form) (notice, error) {
	act := func(seen app.SeenJob, j job) (notice, error) {
		nacked, err := service.NackSeen(ctx, s.Inbox, seen, "given back by "+s.Person+" on the web page")
		if err != nil {
			return notice{}, err
		}
		return noticef("%s was given back.", nameJob(j.item)).with(nacked.Notes...), nil
	}

	return s.actOnJob(ctx, f, act, func(j job) (question, error) {
		q, err := j.stopQuestion(f, "will be given back, which uses up an attempt", "Give it back")
		if err != nil {
			return question{}, err
		}
		sub, _, err := s.Inbox.Subscription(ctx, j.Subscription)
		if err != nil {
			return question{}, err
		}
		if j.Attempts >= sub.Rules.MaxAttempts {
			q.Warnings = append(q.Warnings, "This is its last attempt, so it becomes a dead letter.")
		}
		return q, nil
	})
}

func (s *server) unpark(ctx context.Context, f form) (notice, error) {
	act := func(seen app.SeenJob, j job) (notice, error) {
		unparked, err := service.UnparkSeen(ctx, s.Inbox, seen)
		if err != nil {
			return notice{}, err
		}
		if len(unparked.Notes) > 0 {
			return noticef("%s is no longer a dead letter.", nameJob(j.item)).with(unparked.Notes...), nil
		}
		return noticef("%s waits for a worker again.", nameJob(j.item)).with(s.idleNotes(ctx, j.Subscription)...), nil
	}

	return s.actOnJob(ctx, f, act, func(j job) (question, error) {
		if j.State != jobs.Dead {
			return question{}, j.newStateError(fmt.Sprintf("%s no longer has the dead letter %d", j.Subscription, j.item.ID))
		}
		return j.newQuestion("will be delivered again, with all of its attempts", "Deliver it again"), nil
	})
}

// cancel removes a job. Its button always leads to a question, because a click is easily misplaced (JOB-7.4).
func (s *server) cancel(ctx context.Context, f form) (notice, error) {
	if f.item < 1 {
		return notice{}, &domain.Error{Code: domain.Invalid, Text: "the form names no job"}
	}

	act := func(seen confirm.Version) (notice, error) {
		targets, err := service.CancelSeenJobs(ctx, s.Inbox, map[int64]confirm.Version{f.item: seen})
		if err != nil {
			return notice{}, err
		}
		if !isKnownJob(targets[0]) {
			return noticef("%s was deleted.", nameItem("Item", targets[0].Item)), nil
		}
		return noticef("%s was cancelled.", nameJob(targets[0].Item)).with(service.CancelledNotes(targets[0])...), nil
	}

	return f.actOnSeen(act, func() (question, error) {
		_, err := service.CancelJobs(ctx, s.Inbox, []int64{f.item}, service.NoConsent)
		if unconfirmed, mustAsk := errors.AsType[*service.UnconfirmedError](err); mustAsk {
			return cancelQuestion(unconfirmed.Jobs[0]), nil
		}
		return question{}, err
	})
}

// isKnownJob reports whether an item that can be cancelled is certainly a job (JOB-7.5).
func isKnownJob(target jobs.Target) bool {
	_, isTask := service.TaskTitle(target.Item)
	return isTask || len(target.Subscriptions) > 0
}

func cancelQuestion(target jobs.Target) question {
	q := question{Text: nameJob(target.Item) + " will be deleted for good.", Yes: "Cancel the job"}
	if !isKnownJob(target) {
		q = question{Text: nameItem("Item", target.Item) + " will be deleted for good.", Yes: "Delete the item"}
	}
	q.Present, q.version = service.DescribeJobToCancel(target), confirm.OfJobToCancel(target.Deliveries()...)

	target.ScheduledQueue = "" // a button leaves no doubt about which of the two is meant
	for _, note := range append(target.Doubts(), service.CancelNotes(target)...) {
		q.Warnings = append(q.Warnings, "Note that "+note+".")
	}
	return q
}

// pause pauses a subscription (SUB-9.7).
func (s *server) pause(ctx context.Context, f form) (notice, error) {
	name := f.Get("subscription")
	if err := s.Inbox.SetPaused(ctx, name, true); err != nil {
		return notice{}, err
	}
	return noticef("The subscription %s is paused. Running jobs finish, and the others wait.", name), nil
}

func (s *server) unpause(ctx context.Context, f form) (notice, error) {
	name := f.Get("subscription")
	if err := s.Inbox.SetPaused(ctx, name, false); err != nil {
		return notice{}, err
	}
	return noticef("The subscription %s gives out jobs again.", name).with(s.idleNotes(ctx, name)...), nil
}
