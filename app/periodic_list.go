package app

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/periodic"
)

// PeriodicJob describes a schedule created by [Inbox.PublishEvery], as returned by [Internal.ListPeriodic]. Its times
// are in Unix seconds.
type PeriodicJob struct {
	Queue string
	Key   string
	At    int64 // when the next run is due
	// IsExpected is false if that run is more than a minute late, or if no program has confirmed the schedule for two
	// hours. The run is then published only when a program calls PublishEvery again.
	IsExpected  bool
	PublishedAt int64 // when the last run was published, or 0 if never
	SeenAt      int64 // when a program last confirmed the schedule, as a running call does every hour
}

// ListPeriodic returns the periodic jobs of a queue, or of all queues if queue is empty, soonest first. It omits
// schedules that have ended, and those that no program has confirmed for 30 days (LIB-12.10).
func (in *Internal) ListPeriodic(ctx context.Context, queue string) ([]PeriodicJob, error) {
	var listed []PeriodicJob
	err := in.store.View(ctx, func(r txn.Reader) error {
		states, err := r.States(periodic.StatePrefix)
		if err != nil {
			return err
		}

		listed = nil
		now := in.now()
		for _, state := range states {
			record, _ := decodePeriodic(state.Data) // a damaged record has no next run
			if !record.IsListed(now) || queue != "" && record.Queue != queue {
				continue
			}
			listed = append(listed, PeriodicJob{
				Queue: record.Queue, Key: record.Key, At: record.Due, IsExpected: record.IsExpected(now),
				PublishedAt: record.PublishedAt, SeenAt: record.SeenAt,
			})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	slices.SortFunc(listed, func(a, b PeriodicJob) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.Key, b.Key))
	})
	return listed, nil
}

// decodePeriodic returns the record in a periodic job's state. It returns the zero record if the data is missing or
// damaged.
func decodePeriodic(data []byte) (record periodic.Record, ok bool) {
	if err := json.Unmarshal(data, &record); err != nil {
		return periodic.Record{}, false
	}
	return record, true
}
