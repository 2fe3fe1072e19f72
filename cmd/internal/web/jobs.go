package web

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/progress"
	"github.com/tundish-go/tundish/internal/domain/tracking"
)

// jobBar draws the counts of a subscription's jobs (JOB-5.4).
type jobBar struct{ service.Progress }

// barSegment is the part of a bar that one state takes, in thousandths of its length.
type barSegment struct {
	Word     string
	From, To int64
}

// Segments returns a segment for each state that has jobs. Even one job among thousands is wide enough to see.
func (b jobBar) Segments() (segments []barSegment) {
	const length, minWidth = 1000, 10
	b.Waiting += b.HeldUp
	all := b.Parts()
	parts := slices.DeleteFunc(all[:], func(part progress.Part) bool { return part.Count == 0 })
	var total, counted, from int64
	for _, part := range parts {
		total += part.Count
	}
	for i, part := range parts {
		counted += part.Count
		to := int64(i+1)*minWidth + (length-int64(len(parts))*minWidth)*counted/total
		segments, from = append(segments, barSegment{part.Word, from, to}), to
	}
	return segments
}

// addJobBars gives queues the bars of their subscriptions, up to maxRows in all.
func (s *server) addJobBars(ctx context.Context, all app.Overview, rows []queueRow) error {
	rowOf := func(queue string) int {
		return slices.IndexFunc(rows, func(row queueRow) bool { return row.QueueStatus.Queue == queue })
	}
	subs := slices.DeleteFunc(service.JobSubscriptions(all), func(sub app.SubscriptionStatus) bool { return rowOf(sub.Queue) < 0 })
	counted, err := s.ProgressOf(ctx, subs[:min(len(subs), maxRows)])
	if err != nil {
		return err
	}

	for _, one := range counted {
		row := &rows[rowOf(one.Queue)]
		row.Bars = append(row.Bars, jobBar{one})
	}
	return nil
}

// withJobBars returns a queue with its bars. A snapshot has only those of the home page.
func (s *server) withJobBars(ctx context.Context, all app.Overview, row queueRow) (_ queueRow, err error) {
	rows := []queueRow{row}
	if len(row.Bars) == 0 {
		err = s.addJobBars(ctx, all, rows)
	}
	return rows[0], err
}

// OtherMarks returns the positions of the readers that no bar stands for.
func (q queueRow) OtherMarks() []readerMark {
	return slices.DeleteFunc(slices.Clone(q.Marks), func(mark readerMark) bool {
		return slices.ContainsFunc(q.Bars, func(bar jobBar) bool { return bar.Subscription == mark.Subscription })
	})
}

// Workers returns the subscribers of one of the queue's subscriptions.
func (q queueRow) Workers(subscription string) (names []string) {
	for _, mark := range q.Marks {
		if mark.Subscription == subscription {
			names = append(names, mark.Reader)
		}
	}
	return names
}

// canCancel reports whether an item with these deliveries is an unfinished job.
func canCancel(deliveries []tracking.Delivery) bool {
	return slices.ContainsFunc(deliveries, func(d tracking.Delivery) bool { return d.IsJob && progress.IsUnfinished(d.State) })
}

// cancel removes a job. It always asks first, because a click is easily misplaced (JOB-7.4).
func (s *server) cancel(ctx context.Context, f form) error {
	if f.item < 1 {
		return &domain.Error{Code: domain.Invalid, Text: "the form names no job"}
	}

	consent := service.NoConsent
	if f.Get("sure") != "" {
		consent = service.FullConsent
	}
	_, err := service.CancelJobs(ctx, s.Inbox, []int64{f.item}, consent)
	unconfirmed, mustAsk := errors.AsType[*service.UnconfirmedError](err)
	if !mustAsk {
		return err
	}

	job := unconfirmed.Jobs[0]
	var question strings.Builder
	fmt.Fprintf(&question, "Job %d of %s, “%s”, will be deleted for good.", job.Number, job.Item.Queue, service.JobLine(job.Item))
	job.ScheduledQueue = "" // a button leaves no doubt about which of the two is meant
	for _, note := range append(job.Doubts(), service.CancelNotes(job)...) {
		question.WriteString(" Note that " + note + ".")
	}
	return confirmation{domain.Escape(question.String()), "Cancel the job", "sure"}
}

// setPaused returns the action that pauses or resumes a subscription (SUB-9.7).
func (s *server) setPaused(paused bool) func(context.Context, form) error {
	return func(ctx context.Context, f form) error { return s.Inbox.SetPaused(ctx, f.Get("subscription"), paused) }
}
