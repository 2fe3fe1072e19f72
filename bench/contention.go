package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// contention times publishes while 16 publishers and 8 pullers start one process after another.
func contention(ctx context.Context, dir string, programs []program) error {
	const publishers, pullers, rounds, length = 16, 8, 3, 5 * time.Second
	polling, err := buildWithoutLockQueue(ctx, dir, programs[0].name)
	if err != nil {
		return err
	}
	programs = append(programs, polling)

	took := map[program][]time.Duration{}
	for round := range rounds {
		for _, p := range programs {
			var steps []step
			commands := slices.Repeat([][]string{{"publish", "q", payload()}}, publishers)
			for i := range pullers {
				name := fmt.Sprint("s", i)
				steps = append(steps, step{args: []string{"subscribe", name, "--as", "w", "--queue", "q"}})
				commands = append(commands, []string{"pull", name, "--as", "w"})
			}
			db := filepath.Join(dir, fmt.Sprint(p.name, round))
			m, err := prepare(ctx, db, db+".yml", p, testCase{prepare: func(int) []step { return steps }}, 0)
			if err != nil {
				return err
			}
			times, err := repeatAll(m.args, commands, time.Now().Add(length))
			if err != nil {
				return err
			}
			took[p] = append(took[p], slices.Concat(times[:publishers]...)...)
		}
	}

	table := []byte("| build | publishes a second | mean, ms | median | p99 | maximum |\n|---|---:|---:|---:|---:|---:|\n")
	for _, p := range programs {
		all := slices.Sorted(slices.Values(took[p]))
		var total time.Duration
		for _, one := range all {
			total += one
		}
		table = fmt.Appendf(table, "| %s | %.0f | %.0f | %.0f | %.0f | %.0f |\n", p.name, float64(len(all))/rounds/length.Seconds(),
			ms(total)/float64(len(all)), ms(median(all)), ms(all[len(all)*99/100]), ms(all[len(all)-1]))
	}
	_, err = os.Stdout.Write(table)
	return err
}

// buildWithoutLockQueue makes a build whose writers all poll for the lock, as on a system without flock.
func buildWithoutLockQueue(ctx context.Context, dir, build string) (program, error) {
	overlay, err := writeOverlayWithoutFlock(dir)
	if err != nil {
		return program{}, err
	}

	bin := filepath.Join(dir, "polling")
	cmd := exec.CommandContext(ctx, "make", "build-"+build, "BIN="+bin)
	cmd.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+overlay)
	if out, err := cmd.CombinedOutput(); err != nil {
		return program{}, fmt.Errorf("building without the queue for the lock: %w\n%s", err, out)
	}
	return program{build + " without the queue", filepath.Join(bin, "tundish-"+build)}, nil
}

// writeOverlayWithoutFlock returns a file for go build -overlay that makes platform.AwaitLock fail at once.
func writeOverlayWithoutFlock(dir string) (path string, err error) {
	const (
		original  = "adapters/internal/sqlstore/platform/flock_unix.go"
		signature = "func AwaitLock(path string) *os.File {"
	)
	source, err := os.ReadFile(original)
	if err != nil {
		return "", err
	}
	before, after, found := strings.Cut(string(source), signature)
	if !found {
		return "", fmt.Errorf("%s lacks the line %q", original, signature)
	}

	changed := filepath.Join(dir, "without_flock.go")
	if err := os.WriteFile(changed, []byte(before+signature+"\nreturn nil"+after), 0o600); err != nil {
		return "", err
	}

	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {original: changed}})
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, overlay, 0o600)
}

// repeatAll runs each command in a loop of its own, and returns the times of their runs.
func repeatAll(prefix []string, commands [][]string, until time.Time) ([][]time.Duration, error) {
	took, failed := make([][]time.Duration, len(commands)), make([]error, len(commands))
	var loops sync.WaitGroup
	for i, args := range commands {
		loops.Go(func() {
			for failed[i] == nil && time.Now().Before(until) {
				var done outcome
				done, failed[i] = run(command{args: slices.Concat(prefix, args)})
				took[i] = append(took[i], done.wall)
			}
		})
	}
	loops.Wait()
	return took, errors.Join(failed...)
}
