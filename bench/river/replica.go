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
)

func printEvent(name string, job int) { fmt.Println(name, job, time.Now().UnixMicro()) }

func numbered(job int) event { return event{small.Action, job, small.Text} }

// replica does what bench/replica does, with the same arguments and output. River stores results
// in the background, which is its fastest way.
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
	client, err := workingClient(pool, workers, 16)
	if err != nil {
		return err
	}
	if strings.Contains(words, "fill") {
		return fill(ctx, pool, client, first, amount, strings.Contains(words, "publish"))
	}
	if err := pool.Ping(ctx); err != nil {
		return err
	}

	fmt.Println("ready")
	_, _ = os.Stdin.Read(make([]byte, 1))
	end := time.Now().Add(time.Duration(amount) * time.Millisecond)
	err = client.Start(ctx)
	for job := first; err == nil && strings.Contains(words, "publish") && time.Now().Before(end); job++ {
		err = insert(ctx, pool, client, numbered(job), nil, strings.Contains(words, "tx"))
		printEvent("published", job)
	}
	fmt.Println("done")
	_, _ = io.Copy(io.Discard, os.Stdin)
	return errors.Join(err, client.Stop(ctx))
}

// fill replaces all jobs. Finished ones give the server the statistics of a queue in use, as ours at its limit.
func fill(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], first, jobs int, finished bool) error {
	if err := emptyTables(ctx, pool); err != nil {
		return err
	}
	params := make([]river.InsertManyParams, jobs)
	for i := range params {
		params[i].Args = numbered(first + i)
		if !finished {
			printEvent("published", first+i)
		}
	}
	if _, err := client.InsertMany(ctx, params); err != nil {
		return err
	}
	if _, err := pool.Exec(ctx, "UPDATE river_job SET state = 'completed', finalized_at = now() WHERE $1", finished); err != nil {
		return err
	}
	_, err := pool.Exec(ctx, "VACUUM ANALYZE river_job")
	return err
}
