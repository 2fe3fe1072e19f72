package web

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/jobs"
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
	parts := slices.DeleteFunc(all[:], func(part jobs.Part) bool { return part.Count == 0 })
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
func canCancel(deliveries []jobs.Delivery) bool {
	return slices.ContainsFunc(deliveries, func(d jobs.Delivery) bool { return d.IsJob && jobs.IsUnfinished(d.State) })
}
