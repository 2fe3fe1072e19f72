package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	// In each round, 16 workers handle so many of a database's 9,000 new jobs.
	pileRounds, pileJobs = 7, "1200"
	// pileRepeats is how often the piles are made and measured. The median of one set of rounds moves
	// by about 0.04 between runs.
	pileRepeats = 3
)

// pile is a database whose queue begins with many leases of one kind.
type pile struct {
	name, kind string // in the table, and for bench/embedded
	size       int
	database   string
	times      [3][]time.Duration // of a job, a publish and a pull
}

// piles makes the rows of the benchmark of scale for piles of two sizes, beside a queue without one.
// With a server, it measures that with the first build.
func piles(ctx context.Context, dir string, programs []program, o options) error {
	small, large, err := sizes(o.piles)
	if err != nil {
		return err
	}
	if o.server != "" {
		programs = programs[:1]
	}

	for _, p := range programs {
		if !strings.Contains(p.name, o.only) {
			continue
		}

		all := []*pile{{name: "none", kind: "dead"}}
		for _, kind := range [][2]string{{"dead letters", "dead"}, {"postponed jobs", "postponed"}, {"ended leases", "ended"}} {
			for _, size := range []int{small, large} {
				all = append(all, &pile{name: fmt.Sprint(size, " ", kind[0]), kind: kind[1], size: size})
			}
		}

		for repeat := range pileRepeats {
			if err := measurePiles(ctx, dir, p, all, repeat, o); err != nil {
				return err
			}
		}
		if err := reportPiles(p, all, o); err != nil {
			return err
		}
	}
	return nil
}

// measurePiles makes a new database for each pile, and adds the times of its runs to the pile.
func measurePiles(ctx context.Context, dir string, p program, all []*pile, repeat int, o options) error {
	embedded, err := embeddedProgram(ctx, dir, p.name, o)
	if err != nil {
		return err
	}
	config := filepath.Join(dir, "piles.yml")
	if err := os.WriteFile(config, []byte("format: 1\n"), 0o600); err != nil {
		return err
	}
	if o.server != "" {
		p.path += "-net"
	}
	var commands []*measure
	for i, one := range all {
		one.database = filepath.Join(dir, fmt.Sprint("pile-", p.name, "-", repeat, "-", i, ".db"))
		if o.server != "" {
			one.database = fmt.Sprint(o.server, "&schema=", filepath.Base(dir), "-", repeat, "-", i)
		}
		fmt.Fprintln(os.Stderr, "bench: making the pile:", one.name)
		if _, err := exec.CommandContext(ctx, embedded, "app", "pile:"+one.kind, one.database, fmt.Sprint(one.size)).Output(); err != nil {
			return errors.Join(err, stderr(err))
		}
		for _, words := range [][]string{{"publish", "q0", document(0)}, {"pull", "q0", "--as", "worker"}} {
			commands = append(commands, &measure{name: one.name, args: append([]string{p.path, "--config", config, "--db", one.database}, words...)})
		}
	}

	for range pileRounds {
		for _, one := range all {
			rate, err := totalRate(ctx, 1, []string{embedded, "shared", "work:16", one.database, pileJobs})
			if err != nil {
				return err
			}
			one.times[0] = append(one.times[0], time.Duration(float64(time.Second)/rate))
		}
	}
	err = inTurn(commands, o.runs)
	for i, one := range all {
		one.times[1] = append(one.times[1], commands[2*i].wall...)
		one.times[2] = append(one.times[2], commands[2*i+1].wall...)
	}
	return err
}

// reportPiles prints the times without a pile, and for each pile the median ratio to the run beside it.
func reportPiles(p program, all []*pile, o options) error {
	var b strings.Builder
	store := "SQLite, " + p.name
	if o.server != "" {
		store = "PostgreSQL"
	}
	fmt.Fprintf(&b, "%s, %s, at a load of %s\n\n| pile | a job | a publish | a pull |\n|---|---:|---:|---:|\n", store, machine(), load())

	none := all[0].times
	fmt.Fprintf(&b, "| none, in ms | %.3f | %.1f | %.1f |\n", ms(median(none[0])), ms(median(none[1])), ms(median(none[2])))

	for _, one := range all[1:] {
		fmt.Fprintf(&b, "| %s |", one.name)
		for column, times := range one.times {
			ratios := make([]float64, len(times))
			for i := range times {
				ratios[i] = float64(times[i]) / float64(none[column][i])
			}
			fmt.Fprintf(&b, " %.2f |", median(ratios))
		}
		b.WriteString("\n")
	}

	_, err := os.Stdout.WriteString(b.String() + "\n")
	return err
}
