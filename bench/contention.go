package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// contention times publishes while 16 publishers and 8 pullers start one process after another.
func contention(ctx context.Context, dir string, programs []program) error {
	const publishers, pullers, rounds, length = 16, 8, 3, 5 * time.Second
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
	_, err := os.Stdout.Write(table)
	return err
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
