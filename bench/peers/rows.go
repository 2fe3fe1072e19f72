//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	rateTime     = time.Second // how long a rate is measured at most
	backlog      = 3000        // the jobs that wait when the workers start
	delaySamples = 31
	startTime    = 200 * time.Millisecond // for a worker to start
	settleTime   = time.Second            // for a worker to start and become idle
	idleTime     = 4 * time.Second
)

// row is one line of the table.
type row struct {
	name          string
	workers       int  // goroutines that publish or handle
	isRate        bool // more is better, and the peers poll at their shortest intervals
	inTransaction bool // each job is published together with a row of the application
	measure       func(context.Context, queue, setup) (float64, error)
}

func rows() []row {
	return []row{
		{name: "publishes a second, 1 goroutine", workers: 1, isRate: true, measure: publishRate},
		{name: "publishes a second, 16 goroutines", workers: 16, isRate: true, measure: publishRate},
		{name: "jobs a second, 16 workers", workers: 16, isRate: true, measure: handleRate},
		{name: "ms to a handler in the same process", workers: 1, measure: delayInProcess},
		{name: "ms to a handler in another process", workers: 1, measure: delayAcrossProcesses},
		{name: "idle worker, processor ms a second", workers: 1, measure: idleCost},
		{name: "transactions a second, no worker", workers: 1, isRate: true, inTransaction: true, measure: publishRate},
		{name: "transactions a second, handled meanwhile", workers: 16, isRate: true, inTransaction: true, measure: flowRate},
		{name: "ms from a transaction, same process", workers: 1, inTransaction: true, measure: delayInProcess},
		{name: "ms from a transaction, another process", workers: 1, inTransaction: true, measure: delayAcrossProcesses},
		{name: "idle worker with `AppDB`", workers: 1, inTransaction: true, measure: idleCost},
	}
}

// publishWhile publishes from several goroutines as long as more accepts the number of jobs so far.
func publishWhile(ctx context.Context, q queue, goroutines int, more func(int64) bool) (int64, error) {
	var published atomic.Int64
	var all sync.WaitGroup
	errs := make([]error, goroutines)
	for i := range goroutines {
		all.Go(func() {
			for errs[i] == nil && more(published.Load()) {
				errs[i] = q.publish(ctx, newJob())
				published.Add(1)
			}
		})
	}
	all.Wait()
	return published.Load(), errors.Join(errs...)
}

func publishRate(ctx context.Context, q queue, s setup) (float64, error) {
	began := time.Now()
	published, err := publishWhile(ctx, q, s.row.workers, func(int64) bool { return time.Since(began) < rateTime })
	return float64(published) / time.Since(began).Seconds(), err
}

// startWorkers runs the workers until stop is called, which returns their error.
func startWorkers(ctx context.Context, q queue, handle func(job)) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- q.work(ctx, handle) }()
	return func() error {
		cancel()
		return <-ended
	}
}

// handleRate counts from the first call of a handler, so that no queue pays for its start.
func handleRate(ctx context.Context, q queue, s setup) (float64, error) {
	published, err := publishWhile(ctx, q, s.row.workers, func(n int64) bool { return n < backlog })
	if err != nil {
		return 0, err
	}

	var handled atomic.Int64
	first, last := make(chan time.Time, 1), make(chan struct{})
	stop := startWorkers(ctx, q, func(job) {
		switch handled.Add(1) {
		case 1:
			first <- time.Now()
		case published:
			close(last)
		}
	})

	var began time.Time
	select {
	case began = <-first:
	case <-time.After(10 * time.Second):
		return 0, errors.Join(errors.New("no job was handled"), stop())
	}

	select {
	case <-last:
	case <-time.After(rateTime):
	}
	rate := float64(handled.Load()) / time.Since(began).Seconds()
	return rate, stop()
}

// flowRate counts the jobs that are handled while one goroutine publishes without a pause.
func flowRate(ctx context.Context, q queue, _ setup) (float64, error) {
	var handled atomic.Int64
	stop := startWorkers(ctx, q, func(job) { handled.Add(1) })
	time.Sleep(startTime) // no queue says when its workers have started
	began := time.Now()
	_, err := publishWhile(ctx, q, 1, func(int64) bool { return time.Since(began) < rateTime })
	rate := float64(handled.Load()) / time.Since(began).Seconds()
	return rate, errors.Join(err, stop())
}

// medianDelay publishes single jobs to an idle worker, which reports their delays. The result is
// infinite if a job does not arrive within three seconds.
func medianDelay(ctx context.Context, q queue, delays <-chan float64) (float64, error) {
	time.Sleep(settleTime) // no queue says when its worker has become idle
	var samples []float64
	for range delaySamples {
		time.Sleep(100*time.Millisecond + rand.N(100*time.Millisecond)) // out of step with any polling
		if err := q.publish(ctx, newJob()); err != nil {
			return 0, err
		}
		select {
		case delay := <-delays:
			samples = append(samples, delay)
		case <-time.After(3 * time.Second):
			return math.Inf(1), nil
		}
	}
	return median(samples), nil
}

func delayInProcess(ctx context.Context, q queue, _ setup) (float64, error) {
	delays := make(chan float64, delaySamples)
	stop := startWorkers(ctx, q, func(j job) { delays <- j.ageMS() })
	delay, err := medianDelay(ctx, q, delays)
	return delay, errors.Join(err, stop())
}

func delayAcrossProcesses(ctx context.Context, q queue, s setup) (float64, error) {
	worker := self(ctx, "-queue", s.queue, "-only", s.row.name, "-work", s.path)
	out, err := worker.StdoutPipe()
	if err != nil {
		return 0, err
	}
	if err := worker.Start(); err != nil {
		return 0, err
	}

	delays := make(chan float64, delaySamples)
	go func() {
		for {
			var delay float64
			if _, err := fmt.Fscanln(out, &delay); err != nil {
				return
			}
			delays <- delay
		}
	}()

	delay, err := medianDelay(ctx, q, delays)
	return delay, errors.Join(err, worker.Cancel(), worker.Wait())
}

// printDelays is the other process of delayAcrossProcesses.
func printDelays(ctx context.Context, s setup) error {
	q, err := open(ctx, s)
	if err != nil {
		return err
	}
	return q.work(ctx, func(j job) { fmt.Fprintln(os.Stdout, j.ageMS()) })
}

func idleCost(ctx context.Context, q queue, _ setup) (float64, error) {
	stop := startWorkers(ctx, q, func(job) {})
	time.Sleep(settleTime) // no queue says when its worker has become idle
	var before, after syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	time.Sleep(idleTime) // this is the measured time
	err = errors.Join(err, syscall.Getrusage(syscall.RUSAGE_SELF, &after), stop())
	used := time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
	return 1000 * used.Seconds() / idleTime.Seconds(), err
}
