package web

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/service"
)

// scheduledRow is a scheduled message or a periodic job, on the page of its queue (WEB-1.9).
type scheduledRow struct {
	ID         string
	Number     int64 // of a scheduled message
	About      string
	At         int64 // when it is due, in Unix seconds; 0 if no run is expected
	IsPeriodic bool
	LastRun    int64  // of a periodic job; 0 if there was none
	Doubt      string // why no run is expected, or empty
}

// MaxScheduled returns how many scheduled messages the page lists.
func (*queueData) MaxScheduled() int64 { return fewRows }

// readScheduled returns a queue's periodic jobs and its next few scheduled messages, the soonest first. A periodic job
// whose next run is unknown comes before all others.
func (s *server) readScheduled(ctx context.Context, queue string) (rows []scheduledRow, _ error) {
	periodic, err := s.Inbox.ListPeriodic(ctx, queue)
	if err != nil {
		return nil, err
	}
	for _, job := range periodic {
		row := scheduledRow{ID: rowID("periodic", job.Key), About: job.Key, IsPeriodic: true, LastRun: job.PublishedAt, Doubt: service.ExplainPeriodic(job, s.Now())}
		if job.IsExpected {
			row.At = job.At
		}
		rows = append(rows, row)
	}

	messages, err := s.Inbox.ListScheduled(ctx, queue, fewRows)
	if err != nil {
		return nil, err
	}
	for _, message := range messages {
		rows = append(rows, scheduledRow{ID: rowID("scheduled", message.Number), Number: message.Number, About: service.ItemSummary(message.Released(0)), At: message.At})
	}

	slices.SortStableFunc(rows, func(a, b scheduledRow) int { return cmp.Compare(a.At, b.At) })
	return rows, nil
}
