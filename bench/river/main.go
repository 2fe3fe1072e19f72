// Command river does with the job queue River what bench/embedded does with tundish on a
// PostgreSQL server. It is a module of its own, so that tundish does not depend on River.
//
// Its arguments are the address of a server, "publish", "queues", "tx", "deliver", "lease", "soak"
// or "soak-workers", the number of clients, and for how many milliseconds they publish or how many jobs
// are there. It prints how many were done in a second, and the median and the 99th percentile in
// milliseconds. A soak prints the rate of each tenth instead.
//
// If the second argument begins with "replica ", it is the twin of bench/replica, and with "pickup ", of bench/pickup.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type event struct {
	Action string `json:"action"`
	Number int    `json:"number" river:"unique"`
	Text   string `json:"text"`
}

func (event) Kind() string { return "event" }

var small = event{"opened", 42, strings.Repeat("x", 160)}

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "river:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) != 4 {
		return errors.New("give an address, what to do, the number of clients, and the milliseconds or jobs")
	}
	clients, err := strconv.Atoi(args[2])
	if err != nil {
		return err
	}
	n, err := strconv.Atoi(args[3])
	if err != nil {
		return err
	}

	if words, ok := strings.CutPrefix(args[1], "replica "); ok {
		return replica(ctx, args[0], words, clients, n)
	}

	if role, ok := strings.CutPrefix(args[1], "pickup "); ok {
		return pickup(ctx, args[0], role)
	}

	config, err := pgxpool.ParseConfig(args[0])
	if err != nil {
		return err
	}
	config.MaxConns = int32(clients + 4)
	if args[1] == "soak-workers" {
		config.MaxConns += int32(clients)
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return err
	}
	defer pool.Close()

	if err := emptyTables(ctx, pool); err != nil {
		return err
	}

	if queues := map[string]int{"publish": 1, "queues": 8, "tx": 1}[args[1]]; queues > 0 {
		return publish(ctx, pool, clients, queues, time.Duration(n)*time.Millisecond, args[1] == "tx")
	}
	if strings.HasPrefix(args[1], "soak") {
		return soak(ctx, pool, clients, time.Duration(n)*time.Millisecond, args[1] == "soak-workers")
	}
	return deliver(ctx, pool, clients, n, args[1] == "lease")
}

func emptyTables(ctx context.Context, pool *pgxpool.Pool) error {
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), &rivermigrate.Config{Logger: quiet()})
	if err != nil {
		return err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return err
	}
	_, err = pool.Exec(ctx, "TRUNCATE river_job")
	return err
}

// awaitStart lets several processes begin together, when their input ends.
func awaitStart() {
	fmt.Fprintln(os.Stderr, "ready")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func quiet() *slog.Logger { return slog.New(slog.NewTextHandler(io.Discard, nil)) }

// insert stores a job, either by itself or in a transaction of the caller.
func insert(ctx context.Context, pool *pgxpool.Pool, client *river.Client[pgx.Tx], job event, to *river.InsertOpts, inTransaction bool) error {
	if !inTransaction {
		_, err := client.Insert(ctx, job, to)
		return err
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		_, err := client.InsertTx(ctx, tx, job, to)
		return err
	})
}

func publish(ctx context.Context, pool *pgxpool.Pool, clients, queues int, length time.Duration, inTransaction bool) error {
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{Logger: quiet(), FetchCooldown: betweenNotifications})
	if err != nil {
		return err
	}

	took, failed := make([][]time.Duration, clients), make([]error, clients)
	var ready, all sync.WaitGroup
	ready.Add(clients)
	start := make(chan struct{})
	for i := range clients {
		all.Go(func() {
			to := &river.InsertOpts{Queue: "q" + strconv.Itoa(i%queues)}
			for n := 0; n < max(100/clients, 10) && failed[i] == nil; n++ { // each connection opens, and settles on its plans
				failed[i] = insert(ctx, pool, client, small, to, inTransaction)
			}
			ready.Done()

			<-start
			for end := time.Now().Add(length); failed[i] == nil && time.Now().Before(end); {
				begun := time.Now()
				failed[i] = insert(ctx, pool, client, small, to, inTransaction)
				took[i] = append(took[i], time.Since(begun))
			}
		})
	}

	ready.Wait()
	awaitStart()
	close(start)
	all.Wait()
	return report(slices.Concat(took...), length, errors.Join(failed...))
}

// deliver works jobs that are there already. The time of one is that since the one before. River
// stores later that jobs are done, for many together. With complete, each is stored before the
// next one begins, as an ack of tundish is.
func deliver(ctx context.Context, pool *pgxpool.Pool, clients, jobs int, complete bool) error {
	worked := make(chan time.Time, jobs)
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[event]) (err error) {
		if complete {
			err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				_, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job)
				return err
			})
		}
		worked <- time.Now()
		return err
	}))

	client, err := clientWithJobs(ctx, pool, workers, clients, jobs)
	if err != nil {
		return err
	}
	if err := connectAll(ctx, pool); err != nil {
		return err
	}

	awaitStart()
	if err := client.Start(ctx); err != nil {
		return err
	}

	first := <-worked
	last := first
	var took []time.Duration
	for range jobs - 1 {
		next := <-worked
		took = append(took, next.Sub(last))
		last = next
	}
	return errors.Join(report(took, last.Sub(first), nil), client.Stop(ctx))
}

// connectAll opens each connection of the pool, so that the timed work need not.
func connectAll(ctx context.Context, pool *pgxpool.Pool) error {
	for range pool.Config().MaxConns {
		conn, err := pool.Acquire(ctx)
		if err != nil {
			return err
		}
		defer conn.Release()
	}
	return nil
}

// betweenNotifications is the client's own FetchCooldown, which limits how often an insert sends a NOTIFY.
// That costs a round trip, makes commits take turns, and lets all listeners race for one job.
const betweenNotifications = time.Second

// workingClient returns a client that is set up for throughput. It does not listen.
// After a full batch it fetches again as soon as River allows, and otherwise lets jobs gather.
func workingClient(pool *pgxpool.Pool, workers *river.Workers, maxWorkers int) (*river.Client[pgx.Tx], error) {
	return river.NewClient(riverpgxv5.New(pool), workingConfig(workers, maxWorkers))
}

func workingConfig(workers *river.Workers, maxWorkers int) *river.Config {
	queue := river.QueueConfig{MaxWorkers: maxWorkers, FetchCooldown: river.FetchCooldownMin, FetchPollInterval: 100 * time.Millisecond}
	return &river.Config{
		Logger: quiet(), Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: queue},
		PollOnly: true, FetchCooldown: betweenNotifications,
	}
}

// clientWithJobs returns a working client that has so many jobs waiting.
func clientWithJobs(ctx context.Context, pool *pgxpool.Pool, workers *river.Workers, clients, jobs int) (*river.Client[pgx.Tx], error) {
	client, err := workingClient(pool, workers, clients)
	if err != nil {
		return nil, err
	}
	params := make([]river.InsertManyParams, jobs)
	for i := range params {
		params[i] = river.InsertManyParams{Args: small}
	}
	if _, err := client.InsertMany(ctx, params); err != nil {
		return nil, err
	}
	_, err = pool.Exec(ctx, "ANALYZE river_job")
	return client, err
}

func report(took []time.Duration, length time.Duration, err error) error {
	if err != nil || len(took) == 0 {
		return errors.Join(errors.New("nothing was done"), err)
	}
	slices.Sort(took)
	ms := func(d time.Duration) float64 { return d.Seconds() * 1000 }
	_, err = fmt.Println(float64(len(took))/length.Seconds(), ms(took[len(took)/2]), ms(took[len(took)*99/100]))
	return err
}
