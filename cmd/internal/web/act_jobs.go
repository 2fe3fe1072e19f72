package web

import (
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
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

// readRunningJob is readJob for a form that acts in the place of the job's holder.
func (s *server) readRunningJob(ctx context.Context, f form) (job, error) {
	j, err := s.readJob(ctx, f)
	if err != nil {
		return job{}, err
	}
	if j.State != jobs.Running || j.Owner != f.Get("as") {
		return job{}, &domain.Error{
			Code: domain.Claimed, Text: fmt.Sprintf("nothing was changed, because %s no longer runs job %d, whose state is now “%s”", domain.Shorten(f.Get("as")), f.item, j.State.Word()),
			Remedy: "look at the job again",
		}
	}
	return j, nil
}

// nameJob returns the subject of a sentence about a job.
func nameJob(item inbox.Item) string { return nameItem("Job", item) }

// nameItem is nameJob with another noun.
func nameItem(noun string, item inbox.Item) string {
	return fmt.Sprintf("%s %d of %s, “%s”,", noun, item.ID, item.Queue, humanize.OneLine(service.ItemSummary(item), maxQuotedBytes))
}

// stopQuestion returns the question before a running job is taken from its holder (WEB-3.11).
func (j job) stopQuestion(fate, yes string) question {
	return question{
		Text: nameJob(j.item) + " " + fate + ".", Yes: yes, state: toString(j.Attempts),
		Warnings: []string{j.Owner + " is running it now. That work is stopped, which may take a while, and its changes are not undone."},
	}
}

func (s *server) ackJob(ctx context.Context, f form) (notice, error) {
	j, err := s.readRunningJob(ctx, f)
	if err != nil {
		return notice{}, err
	}
	if err := f.require(j.stopQuestion("will count as done, finished or not", "Mark it as done")); err != nil {
		return notice{}, err
	}

	request := app.AckMany{Items: []int64{f.item}, Subscriber: j.Owner, Subscription: j.Subscription, Note: "marked as done by " + s.Person + " on the web page"}
	acked, err := service.Ack(ctx, s.Inbox, session.Caller{}, request)
	if err != nil {
		return notice{}, err
	}
	return noticef("%s is marked as done.", nameJob(j.item)).with(acked[0].Notes...), nil
}

func (s *server) nack(ctx context.Context, f form) (notice, error) {
	j, err := s.readRunningJob(ctx, f)
	if err != nil {
		return notice{}, err
	}
	sub, _, err := s.Inbox.Subscription(ctx, j.Subscription)
	if err != nil {
		return notice{}, err
	}

	q := j.stopQuestion("will be given back, which uses up an attempt", "Give it back")
	if j.Attempts >= sub.Rules.MaxAttempts {
		q.Warnings = append(q.Warnings, "This is its last attempt, so it becomes a dead letter.")
	}
	if err := f.require(q); err != nil {
		return notice{}, err
	}

	nacked, err := service.Nack(ctx, s.Inbox, session.Caller{}, app.Nack{
		Items: []int64{f.item}, Subscriber: j.Owner, Subscription: j.Subscription, Attempt: j.Attempts, Reason: "given back by " + s.Person + " on the web page",
	})
	if err != nil {
		return notice{}, err
	}
	return noticef("%s was given back.", nameJob(j.item)).with(nacked[0].Notes...), nil
}

func (s *server) unpark(ctx context.Context, f form) (notice, error) {
	j, err := s.readJob(ctx, f)
	if err != nil {
		return notice{}, err
	}
	unparked, err := service.Unpark(ctx, s.Inbox, app.Unpark{Items: []int64{f.item}, Subscription: j.Subscription}, false)
	if err != nil {
		return notice{}, err
	}

	if notes := unparked[0].Notes; len(notes) > 0 {
		return noticef("%s is no longer a dead letter.", nameJob(j.item)).with(notes...), nil
	}
	return noticef("%s waits for a worker again.", nameJob(j.item)).with(s.idleNotes(ctx, j.Subscription)...), nil
}

// cancel removes a job. It always asks first, because a click is easily misplaced (JOB-7.4).
func (s *server) cancel(ctx context.Context, f form) (notice, error) {
	if f.item < 1 {
		return notice{}, &domain.Error{Code: domain.Invalid, Text: "the form names no job"}
	}

	// The store calls this under its write lock too, so the job cannot start in between.
	approve := func(jobs []jobs.Target) error { return f.require(cancelQuestion(jobs[0])) }
	jobs, err := s.Inbox.CancelJobs(ctx, []int64{f.item}, approve)
	if err != nil {
		return notice{}, err
	}
	if !isKnownJob(jobs[0]) {
		return noticef("%s was deleted.", nameItem("Item", jobs[0].Item)), nil
	}
	return noticef("%s was cancelled.", nameJob(jobs[0].Item)).with(service.CancelNotes(jobs[0])...), nil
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
