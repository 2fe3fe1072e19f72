package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
)

// A soak begins with as many jobs as our queue has items. Publishers wait while more than maxBacklog are not worked.
const firstJobs, maxBacklog = 10_000, 1000

// soak inserts jobs for a long time, and prints the rate of each tenth as a cell of a table. With
// workers, it counts worked jobs, which River acks in its default way.
func soak(ctx context.Context, pool *pgxpool.Pool, clients int, length time.Duration, withWorkers bool) error {
	var done, backlog atomic.Int64
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[event]) error {
		done.Add(1)
		backlog.Add(-1)
		return nil
	}))
	client, err := clientWithJobs(ctx, pool, workers, clients, firstJobs)
	if err == nil && withWorkers {
		backlog.Store(firstJobs)
		err = client.Start(ctx)
	}
	if err != nil {
		return err
	}

	running, stop := context.WithCancelCause(ctx)
	var publishers sync.WaitGroup
	for range clients {
		publishers.Go(func() {
			for running.Err() == nil {
				if backlog.Load() > maxBacklog {
					<-time.After(time.Millisecond) // the workers need longer than this for their backlog
				} else if _, err := client.Insert(ctx, small, nil); err != nil {
					stop(err)
				} else if withWorkers {
					backlog.Add(1)
				} else {
					done.Add(1)
				}
			}
		})
	}
	for range 10 {
		select {
		case <-time.After(length / 10):
			fmt.Printf(" %.0f |", float64(done.Swap(0))/(length/10).Seconds())
		case <-running.Done():
		}
	}
	stop(nil)
	publishers.Wait()
	if err := context.Cause(running); !errors.Is(err, context.Canceled) {
		return err
	}
	if withWorkers {
		return client.Stop(ctx)
	}
	return nil
}
