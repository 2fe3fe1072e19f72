package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

func printEvent(name string, job int) { fmt.Println(name, job, time.Now().UnixMicro()) }

func numbered(job int) event { return event{small.Action, job, small.Text} }

// replica does what bench/replica does, with the same arguments and output. River stores results
// in the background, which is its fastest way.
func replica(ctx context.Context, address, words string, first, amount int) error {
	pool, err := pgxpool.New(ctx, address+"&pool_max_conns=12") // as tundish has by default
	if err != nil {
		return err
	}
	defer pool.Close()
	client, err := replicaClient(pool, words)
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
	if strings.Contains(words, "mixed") {
		go scrape(ctx, pool)
	}
	if !strings.Contains(words, "alone") {
		err = client.Start(ctx)
	}
	if err == nil && strings.Contains(words, "publish") {
		err = publishJobs(ctx, pool, client, words, first, time.Now().Add(time.Duration(amount)*time.Millisecond))
	}
	fmt.Println("done")
	_, _ = io.Copy(io.Discard, os.Stdin)
	return errors.Join(err, client.Stop(ctx))
}

// replicaClient sends no notifications after its first, unless words ask for River as it is shipped.
func replicaClient(pool *pgxpool.Pool, words string) (*river.Client[pgx.Tx], error) {
	const maxWorkers = 16
	workers := river.NewWorkers()
	config := workingConfig(workers, maxWorkers)
	config.FetchCooldown, config.FetchPollInterval = time.Hour, time.Hour // each queue has its own for fetching

	// Rare polls start jobs later, but leave more processor time for them.
	if strings.Contains(words, "rarely") {
		queue := config.Queues[river.QueueDefault]
		queue.FetchPollInterval = river.FetchPollIntervalDefault
		config.Queues[river.QueueDefault] = queue
	}
	if strings.Contains(words, "shipped") {
		config = &river.Config{Logger: quiet(), Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: maxWorkers}}}
	}
	work := func(_ context.Context, job *river.Job[event]) error {
		printEvent("handled", job.Args.Number)
		return nil
	}
	if strings.Contains(words, "mixed") {
		work = workMixed
		mixQueues(config)
	}
	river.AddWorker(workers, river.WorkFunc(work))
	return river.NewClient(riverpgxv5.New(pool), config)
}

// publishJobs inserts jobs until end, from one goroutine, or from several in a mixed service.
func publishJobs(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], words string, first int, end time.Time) error {
	isMixed, inTransaction := strings.Contains(words, "mixed"), strings.Contains(words, "tx")
	failures := make([]error, 1)
	if isMixed {
		failures = make([]error, mixedPublishers)
	}

	var publishers sync.WaitGroup
	for i := range failures {
		publishers.Go(func() {
			for number := first + i; failures[i] == nil && time.Now().Before(end); number += len(failures) {
				job, options, isRepeated := numbered(number), (*river.InsertOpts)(nil), false
				if isMixed {
					job, options, isRepeated = mixedJob(number)
				}

				begun := time.Now()
				failures[i] = insert(ctx, pool, client, job, options, inTransaction)
				fmt.Println("published", number, time.Now().UnixMicro(), 0, 0, begun.UnixMicro())
				if isRepeated && failures[i] == nil {
					failures[i] = insert(ctx, pool, client, job, options, inTransaction)
				}

				if strings.Contains(words, "steady") {
					time.Sleep(time.Until(begun.Add(rand.N(640 * time.Millisecond)))) // 12.5 jobs a second from four publishers
				}
			}
		})
	}
	publishers.Wait()
	return errors.Join(failures...)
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
