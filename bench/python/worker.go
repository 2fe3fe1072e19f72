package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/tundish-go/tundish"
)

const queue, subscription = "jobs", "work"

// workerLimit ends a worker that misses a job.
const workerLimit = 5 * time.Minute

func open(ctx context.Context, database string) (*tundish.Inbox, error) {
	return tundish.Open(ctx, tundish.Options{Database: database, NoConfig: true})
}

// work is the twin of worker.py, with one handler at a time.
func work(ctx context.Context, database string, jobs int) error {
	box, err := open(ctx, database)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	var starts []int64
	out := json.NewEncoder(os.Stdout)
	err = box.Consume(ctx, tundish.Consumer{Subscription: subscription, Queue: queue, Workers: 1}, func(context.Context, tundish.Delivery) error {
		starts = append(starts, time.Now().UnixNano())
		if len(starts) == jobs {
			stop()
		}
		if len(starts) == 1 {
			return out.Encode(starts)
		}
		return nil
	})
	return errors.Join(err, out.Encode(starts), box.Close())
}

// worker is a process that handles a number of jobs. After the first and after the last, it prints when its
// handlers have started, as a JSON array of Unix nanoseconds.
type worker struct {
	process *exec.Cmd
	reports *json.Decoder
	kill    context.CancelFunc
}

func startGoWorker(ctx context.Context, database string, jobs int) (*worker, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return startWorker(ctx, program, "-worker", database, "-jobs", strconv.Itoa(jobs))
}

func (r *run) startPythonWorker(ctx context.Context, clone, database string, jobs, threads int) (*worker, error) {
	return startWorker(ctx, "python3", "-B", "bench/python/worker.py",
		filepath.Join(clone, "python"), filepath.Join(clone, "bin", "tundish-"+r.build), r.config(),
		database, strconv.Itoa(jobs), strconv.Itoa(threads))
}

func startWorker(ctx context.Context, program string, args ...string) (*worker, error) {
	ctx, kill := context.WithTimeout(ctx, workerLimit)
	process := exec.CommandContext(ctx, program, args...)
	process.Stderr = os.Stderr

	out, err := process.StdoutPipe()
	if err == nil {
		err = process.Start()
	}
	if err != nil {
		kill()
		return nil, err
	}
	return &worker{process: process, reports: json.NewDecoder(out), kill: kill}, nil
}

// starts waits for the worker's next report, which must be about so many jobs.
func (w *worker) starts(jobs int) ([]int64, error) {
	var starts []int64
	if err := w.reports.Decode(&starts); err != nil {
		return nil, fmt.Errorf("no report from %s: %w", w.process, err)
	}
	if len(starts) != jobs {
		return nil, fmt.Errorf("%s has handled %d jobs, not %d", w.process, len(starts), jobs)
	}
	return starts, nil
}

func (w *worker) stop() {
	w.kill()
	_ = w.process.Wait() // its reports have said whether it worked
}
