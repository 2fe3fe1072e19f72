package rpcserver

import (
	"context"
	"encoding/json"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

type jobInput struct {
	ID    int64  `json:"id,omitempty" jsonschema:"the item's id"`
	Queue string `json:"queue,omitempty" jsonschema:"the queue in which to look for key"`
	Key   string `json:"key,omitempty" jsonschema:"finds the newest message with this key, instead of id"`
}

type jobStatesRow struct {
	ID       int64                   `json:"id"`
	Queue    string                  `json:"queue"`
	Key      *string                 `json:"key"`
	Payload  rpc.Document            `json:"payload"`
	Failures []inbox.Failure         `json:"failures,omitempty"`
	History  []inbox.HistoryEntry    `json:"history,omitempty"`
	States   map[string]app.JobState `json:"states"`
}

func (s *server) job(ctx context.Context, c *rpc.Call, input jobInput) (json.RawMessage, error) {
	byKey := input.Queue != "" || input.Key != ""
	switch {
	case byKey && input.ID != 0:
		return nil, domain.Invalidf("give one of them", "an id and a key exclude each other")
	case !byKey && input.ID < 1:
		return nil, domain.Invalidf("a scheduled message has none yet, so find it by its queue and key", "%d is not an item's id", input.ID)
	}
	var job app.Job
	err := s.WithService(ctx, c, func(svc *service.Service) (err error) {
		if byKey {
			job, err = svc.Inbox.JobByKey(ctx, input.Queue, input.Key)
		} else {
			job, err = svc.Inbox.Job(ctx, input.ID)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return rpc.EncodeWithPayloads(newJobStatesRow(job), job.Payload), nil
}

// newJobStatesRow lists a job's states and failures under the names that its consumers use (PY-7.5). It leaves
// the payload empty.
func newJobStatesRow(job app.Job) jobStatesRow {
	row := jobStatesRow{ID: job.ID, Queue: job.Queue, Key: job.Key, States: map[string]app.JobState{}}
	for subscription := range job.States {
		name := jobs.ConsumerName(subscription, job.Queue)
		row.States[name] = job.State(name)
	}
	for _, failure := range job.Failures {
		failure.Subscription = jobs.ConsumerName(failure.Subscription, job.Queue)
		row.Failures = append(row.Failures, failure)
	}
	for _, entry := range job.History.Entries() {
		entry.Subscription = jobs.ConsumerName(entry.Subscription, job.Queue)
		row.History = append(row.History, entry)
	}
	return row
}

type cancelInput struct {
	Queue string `json:"queue" jsonschema:"the queue of the jobs"`
	Key   string `json:"key" jsonschema:"the key with which they were published"`
}

type cancelRow struct {
	Cancelled int  `json:"cancelled"`
	TooLate   bool `json:"too_late"`
}

func (s *server) cancelJobs(ctx context.Context, c *rpc.Call, input cancelInput) (cancelRow, error) {
	var done jobs.Cancellation
	err := s.WithService(ctx, c, func(svc *service.Service) (err error) {
		done, err = svc.Inbox.Cancel(ctx, input.Queue, input.Key)
		return err
	})
	return cancelRow{Cancelled: done.Stopped, TooLate: done.IsTooLate()}, err
}
