package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	buildRounds = 7
	smallItems  = 100_000
	handledJobs = "10000"
)

// buildFigures is what the rounds have measured of one build.
type buildFigures struct {
	program  program
	embedded string // the path of bench/embedded in the same build

	inserts, publishes, backups []time.Duration
	jobRates                    []float64
}

// compareBuilds makes the table of the work that depends on the SQLite driver. The builds take turns.
func compareBuilds(ctx context.Context, dir string, programs []program, o options) error {
	var builds []*buildFigures
	for _, p := range programs {
		embedded, err := embeddedProgram(ctx, dir, p.name, o)
		if err != nil {
			return err
		}
		builds = append(builds, &buildFigures{program: p, embedded: embedded})
	}

	lines := filepath.Join(dir, "items.ndjson")
	if err := os.WriteFile(lines, []byte(strings.Repeat(payload()+"\n", smallItems)), 0o600); err != nil {
		return err
	}

	for round := range buildRounds {
		for _, b := range builds {
			if err := b.measure(ctx, filepath.Join(dir, fmt.Sprint(b.program.name, round)), lines, o.runs); err != nil {
				return err
			}
		}
	}

	table := fmt.Sprintf("%s, load %s, medians of %d rounds\n\n", machine(), load(), buildRounds)
	table += fmt.Sprintf("| build | publish, ms | %d lines, ms | their backup, ms | jobs a second |\n|---|---:|---:|---:|---:|\n", smallItems)
	for _, b := range builds {
		table += fmt.Sprintf("| %s | %.1f | %.0f | %.0f | %s |\n",
			b.program.name, ms(median(b.publishes)), ms(median(b.inserts)), ms(median(b.backups)), rounded(b.jobRates))
	}
	_, err := os.Stdout.WriteString(table)
	return err
}

// measure runs one round on new databases, whose paths begin with prefix.
func (b *buildFigures) measure(ctx context.Context, prefix, lines string, publishes int) error {
	if err := os.WriteFile(prefix+".yml", []byte("format: 1\nqueues:\n  q: {}\n"), 0o600); err != nil { // q has no limits
		return err
	}
	tundish := func(args ...string) []string {
		return append([]string{b.program.path, "--config", prefix + ".yml", "--db", prefix + ".db"}, args...)
	}

	inserted, err := run(command{args: tundish("publish", "q", "--lines"), stdin: lines})
	if err != nil {
		return err
	}
	b.inserts = append(b.inserts, inserted.wall)

	copied, err := run(command{args: tundish("backup", prefix+"-backup.db")})
	if err != nil {
		return err
	}
	b.backups = append(b.backups, copied.wall)

	for range publishes {
		published, err := run(command{args: tundish("publish", "q", payload())})
		if err != nil {
			return err
		}
		b.publishes = append(b.publishes, published.wall)
	}

	rate, err := totalRate(ctx, 1, []string{b.embedded, "shared", "consume:16", prefix + "-jobs.db", handledJobs})
	if err != nil {
		return err
	}
	b.jobRates = append(b.jobRates, rate)
	return nil
}
