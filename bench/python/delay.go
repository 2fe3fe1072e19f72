package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
)

// maxDelayRatio bounds Python's delay, as a multiple of Go's.
const maxDelayRatio = 2

// pace says how each worker gets its jobs. The gaps are uneven, so that the publishes are spread over the
// interval between two polls.
type pace struct {
	name string
	gap  time.Duration
	jobs int
}

// contender is a worker with a database of its own, so that no other's job wakes it.
type contender struct {
	*worker
	publisher *tundish.Inbox
	published []time.Time // when each timed publish began
}

// compareDelays prints the times from a publish to its handler.
func (r *run) compareDelays(ctx context.Context) error {
	printf("\n| ms from a publish to its handler | Go | Python in %s | this clone ÷ Go |\n|---|---:|%s---:|\n",
		strings.Join(r.clones, " | Python in "), strings.Repeat("---:|", len(r.clones)))

	var missed []error
	for _, server := range slices.Compact([]string{"", r.server}) {
		for _, p := range []pace{
			{name: "three jobs a second", gap: 337 * time.Millisecond, jobs: 45},
			{name: "after a pause of four seconds", gap: 4*time.Second + time.Second/13, jobs: 13},
		} {
			delays, err := r.measureDelays(ctx, server, p)
			if err != nil {
				return err
			}

			row, ratio := storeName(server)+", "+p.name, delays[1]/delays[0]
			printf("| %s |", row)
			for _, delay := range delays {
				printf(" %.1f |", delay)
			}
			printf(" %.2f |\n", ratio)

			if ratio > maxDelayRatio {
				missed = append(missed, fmt.Errorf("in the row %q, Python takes over %d times as long as Go", row, maxDelayRatio))
			}
		}
	}
	return errors.Join(missed...)
}

func storeName(server string) string {
	if server != "" {
		return "PostgreSQL"
	}
	return "SQLite"
}

// measureDelays returns the median delays in milliseconds: that of Go, and then that of each clone's Python.
func (r *run) measureDelays(ctx context.Context, server string, p pace) ([]float64, error) {
	var contenders []*contender
	defer func() {
		for _, c := range contenders {
			c.close()
		}
	}()

	for _, clone := range append([]string{""}, r.clones...) {
		c, err := r.startContender(ctx, clone, r.newDatabase(server), p.jobs)
		if err != nil {
			return nil, err
		}
		contenders = append(contenders, c)

		if err := c.warmUp(ctx); err != nil {
			return nil, err
		}
	}

	if err := publishInTurn(ctx, contenders, p); err != nil {
		return nil, err
	}

	var delays []float64
	for _, c := range contenders {
		delay, err := c.medianDelay()
		if err != nil {
			return nil, err
		}
		delays = append(delays, delay)
	}
	return delays, nil
}

// startContender starts the Python worker of a clone, or the one in Go if clone is empty.
func (r *run) startContender(ctx context.Context, clone, database string, timedJobs int) (*contender, error) {
	publisher, err := open(ctx, database)
	if err != nil {
		return nil, err
	}

	c := &contender{publisher: publisher}
	if clone == "" {
		c.worker, err = startGoWorker(ctx, database, 1+timedJobs)
	} else {
		c.worker, err = r.startPythonWorker(ctx, clone, database, 1+timedJobs, 1)
	}
	if err != nil {
		return nil, errors.Join(err, publisher.Close())
	}
	return c, nil
}

// publishInTurn gives each contender its jobs, at other moments than the others.
func publishInTurn(ctx context.Context, contenders []*contender, p pace) error {
	next := time.Now().Add(p.gap)
	for range p.jobs {
		for _, c := range contenders {
			select {
			case <-ctx.Done():
				return context.Cause(ctx)
			case <-time.After(time.Until(next)):
			}
			next = next.Add(p.gap / time.Duration(len(contenders)))

			c.published = append(c.published, time.Now())
			if err := c.publish(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *contender) publish(ctx context.Context) error {
	_, err := c.publisher.Publish(ctx, app.Message{Queue: queue, Payload: []byte(`{"order":42}`)})
	return err
}

// warmUp waits until the worker has got a first job, which is not timed.
func (c *contender) warmUp(ctx context.Context) error {
	if err := c.publish(ctx); err != nil {
		return err
	}
	_, err := c.starts(1)
	return err
}

func (c *contender) medianDelay() (milliseconds float64, _ error) {
	starts, err := c.starts(1 + len(c.published))
	if err != nil {
		return 0, err
	}

	var delays []float64
	for i, published := range c.published {
		delays = append(delays, 1000*time.Unix(0, starts[1+i]).Sub(published).Seconds())
	}
	return median(delays), nil
}

func (c *contender) close() {
	c.stop()
	_ = c.publisher.Close() // its database is about to be removed
}
