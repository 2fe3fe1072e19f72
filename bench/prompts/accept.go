package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// together accepts n prompts with message ids from 16 goroutines, ten in each lane.
func (s site) together(ctx context.Context, n int64, accepted func(id string)) error {
	var next atomic.Int64
	var all sync.WaitGroup
	errs := make([]error, 16)
	workspace, text := fmt.Sprint("w", os.Getpid()), strings.Repeat("x", 200)
	for a := range errs {
		all.Go(func() {
			for i := next.Add(1); i <= n; i = next.Add(1) {
				e, err := s.Accept(ctx, workspace, fmt.Sprint("ses_", i/1000*100+i%100), "", fmt.Sprint("msg_", i), text, nil)
				if errs[a] = err; err != nil {
					return
				}
				accepted(e.ID)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// accepts returns the accepts a second.
func (s site) accepts(ctx context.Context) (float64, error) {
	const n = 2000
	if err := s.prepare(ctx); err != nil {
		return 0, err
	}
	begun := time.Now()
	err := s.together(ctx, n, func(string) {})
	return n / time.Since(begun).Seconds(), err
}

// flood accepts and prints ids until it is killed.
func (s site) flood(ctx context.Context) (float64, error) {
	return 0, s.together(ctx, math.MaxInt64, func(id string) { _, _ = fmt.Fprintln(os.Stdout, id) })
}

// kills returns how many of the ids that 20 killed processes have printed are not stored.
func (s site) kills(ctx context.Context) (float64, error) {
	printed := map[string]bool{}
	for range 20 {
		if err := s.kill(ctx, printed); err != nil {
			return 0, err
		}
	}
	entries, err := s.List(ctx, "", "")
	for _, e := range entries {
		delete(printed, e.ID)
	}
	return float64(len(printed)), err
}

// kill kills a flood at a random time after its first id.
func (s site) kill(ctx context.Context, printed map[string]bool) error {
	cmd := s.child(ctx, "flood")
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}
	arm := sync.OnceFunc(func() { time.AfterFunc(rand.N(80*time.Millisecond), func() { _ = cmd.Process.Kill() }) })
	for lines := bufio.NewScanner(out); lines.Scan(); arm() {
		printed[lines.Text()] = true
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() >= 0 {
		return fmt.Errorf("the accepting process ended before it was killed: %w", err)
	}
	return nil
}

// child is another process on the same database.
func (s site) child(ctx context.Context, what string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, os.Args[0], what, s.path)
	cmd.Stderr = os.Stderr
	return cmd
}
