package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

func printEvent(name string, job int) { fmt.Println(name, job, time.Now().UnixMicro()) }

func numbered(job int) event { return event{small.Action, job, small.Text} }

// replica does what bench/replica does, with the same arguments and output. River fetches at its
// shortest interval, and stores results in the background, which is its fastest way.
func replica(ctx context.Context, address, words string, first, amount int) error {
	pool, err := pgxpool.New(ctx, address+"&pool_max_conns=10")
	if err != nil {
		return err
	}
	defer pool.Close()
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(_ context.Context, job *river.Job[event]) error {
		printEvent("handled", job.Args.Number)
		return nil
	}))
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{
		Logger: quiet(), Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 16}},
		FetchCooldown: river.FetchCooldownMin, FetchPollInterval: replicaPollInterval(words),
	})
	if err != nil {
		return err
	}
	if strings.Contains(words, "fill publish") {
		return emptyTables(ctx, pool)
	}
	if strings.Contains(words, "fill") {
		return fill(ctx, pool, client, first, amount)
	}
	if err := pool.Ping(ctx); err != nil {
		return err
	}

	fmt.Println("ready")
	_, _ = os.Stdin.Read(make([]byte, 1))
	end := time.Now().Add(time.Duration(amount) * time.Millisecond)
	err = client.Start(ctx)
	for job := first; err == nil && strings.Contains(words, "publish") && time.Now().Before(end); job++ {
		if strings.Contains(words, "tx") {
			err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				_, err := client.InsertTx(ctx, tx, numbered(job), nil)
				return err
			})
		} else {
			_, err = client.Insert(ctx, numbered(job), nil)
		}
		printEvent("published", job)
	}
	fmt.Println("done")
	_, _ = io.Copy(io.Discard, os.Stdin)
	return errors.Join(err, client.Stop(ctx))
}

// replicaPollInterval is short only for a full queue. While jobs arrive, River's notifications wake
// its workers, and frequent polls would only take processor time from them.
func replicaPollInterval(words string) time.Duration {
	if strings.Contains(words, "publish") {
		return 100 * time.Millisecond
	}
	return river.FetchPollIntervalMin
}

// fill replaces all jobs.
func fill(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], first, jobs int) error {
	if err := emptyTables(ctx, pool); err != nil {
		return err
	}
	params := make([]river.InsertManyParams, jobs)
	for i := range params {
		params[i].Args = numbered(first + i)
		printEvent("published", first+i)
	}
	if _, err := client.InsertMany(ctx, params); err != nil {
		return err
	}
	_, err := pool.Exec(ctx, "ANALYZE river_job")
	return err
}
