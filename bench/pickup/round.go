package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"time"
)

const (
	// warmUpJobs are not timed. After so many, both libraries have prepared their statements.
	warmUpJobs  = 20
	warmUpPause = 30 * time.Millisecond
	// The pause before a timed job is random, so that the job comes at any moment between two polls.
	shortestPause, longestPause = 50 * time.Millisecond, 150 * time.Millisecond
	roundTimeout                = 2 * time.Minute
)

// round is the processes of one library. Each ends with its input.
type round struct {
	processes []*exec.Cmd
	inputs    []io.WriteCloser
	lines     chan string // from all of them
}

// measure runs one round, and returns the delay of each job in milliseconds.
func (r row) measure(ctx context.Context, command library, address string, jobs int) (delays []float64, err error) {
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	running := round{lines: make(chan string, warmUpJobs+jobs)}
	defer func() { err = errors.Join(err, running.stop()) }()

	for range r.replicas {
		if _, err := running.start(ctx, command(ctx, address, "work")); err != nil {
			return nil, err
		}
	}
	publisher, err := running.start(ctx, command(ctx, address, r.publisher))
	if err != nil {
		return nil, err
	}

	for n := range warmUpJobs + jobs {
		pause := warmUpPause
		if n >= warmUpJobs {
			pause = shortestPause + rand.N(longestPause-shortestPause)
		}
		time.Sleep(pause) // so that the service is idle
		delay, err := running.timeJob(ctx, publisher)
		if err != nil {
			return nil, err
		}
		delays = append(delays, delay)
	}
	return delays[warmUpJobs:], nil
}

// start starts a process, and waits until it is ready.
func (r *round) start(ctx context.Context, cmd *exec.Cmd) (io.Writer, error) {
	cmd.Stderr = os.Stderr
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	r.processes, r.inputs = append(r.processes, cmd), append(r.inputs, input)

	go func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			r.lines <- lines.Text()
		}
	}()
	_, err = r.nextLine(ctx)
	return input, err
}

// timeJob has one job published, and returns the milliseconds that its handler reports.
func (r *round) timeJob(ctx context.Context, publisher io.Writer) (float64, error) {
	if _, err := fmt.Fprintln(publisher); err != nil {
		return 0, err
	}
	line, err := r.nextLine(ctx)
	if err != nil {
		return 0, err
	}
	micros, err := strconv.ParseFloat(line, 64)
	return micros / 1000, err
}

func (r *round) nextLine(ctx context.Context) (string, error) {
	select {
	case line := <-r.lines:
		return line, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (r *round) stop() (err error) {
	for _, input := range r.inputs {
		err = errors.Join(err, input.Close())
	}
	for _, cmd := range r.processes {
		err = errors.Join(err, cmd.Wait())
	}
	return err
}
