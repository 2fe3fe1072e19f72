// Command pickup measures how soon a job starts on PostgreSQL, by the number of idle replicas that wait for it.
// bench/README.md has the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish"
)

const (
	queue        = "jobs"
	timedJobs    = 101
	longestPause = 400 * time.Millisecond
)

func main() {
	server := flag.String("server", "", "the PostgreSQL server; bench/server.sh gives it")
	flag.Parse()
	if err := run(context.Background(), *server); err != nil {
		fmt.Fprintln(os.Stderr, "pickup:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, server string) error {
	if server == "" {
		return errors.New("no server is given; run BENCH='go run ./bench/pickup' sh bench/server.sh")
	}
	if _, err := fmt.Fprint(os.Stdout, "| replicas | ms from a publish to its handler |\n|---:|---:|\n"); err != nil {
		return err
	}
	for _, replicas := range []int{1, 4, 16} {
		delay, err := medianDelay(ctx, fmt.Sprintf("%s&schema=pickup_%d_%d", server, os.Getpid(), replicas), replicas)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(os.Stdout, "| %d | %d |\n", replicas, delay.Milliseconds()); err != nil {
			return err
		}
	}
	return nil
}

// medianDelay starts the replicas, and publishes one job at a time.
func medianDelay(ctx context.Context, database string, replicas int) (_ time.Duration, err error) {
	publisher, err := open(ctx, database)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, publisher.Close()) }()

	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	starts := make(chan time.Time, timedJobs)
	for range replicas {
		running.Go(func() { stop(work(ctx, database, starts)) })
		time.Sleep(rand.N(longestPause)) // so that the replicas poll at different moments
	}

	var delays []time.Duration
	for range timedJobs {
		time.Sleep(rand.N(longestPause)) // so that a job comes at any moment between two polls
		published := time.Now()
		if _, err := publisher.Publish(ctx, tundish.Message{Queue: queue, Payload: []byte(`{"order":42}`)}); err != nil {
			return 0, err
		}
		select {
		case started := <-starts:
			delays = append(delays, started.Sub(published))
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
	slices.Sort(delays)
	return delays[len(delays)/2], nil
}

// work is one replica. It has an inbox of its own, so it learns of a job only from the server.
func work(ctx context.Context, database string, starts chan<- time.Time) error {
	box, err := open(ctx, database)
	if err != nil {
		return err
	}
	err = box.Consume(ctx, tundish.Consumer{Subscription: "work", Queue: queue}, func(context.Context, tundish.Delivery) error {
		starts <- time.Now()
		return nil
	})
	return errors.Join(err, box.Close())
}

func open(ctx context.Context, database string) (*tundish.Inbox, error) {
	return tundish.Open(ctx, tundish.Options{Database: database, NoConfig: true})
}
