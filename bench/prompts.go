package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// promptFigure is a row of the table. What is its name in bench/prompts.
type promptFigure struct {
	what, name, aim string
	rounds          int
}

func promptFigures() []promptFigure {
	return []promptFigure{
		{"accepts", "accepts a second, 16 goroutines", "4 times as many", 5},
		{"kills", "accepted ids lost in 20 kills", "0", 1},
		{"burst", "burst of 25 prompts in one lane, ms", "1000", 1},
		{"latency", "accept to send across processes, median, ms", "100", 1},
		{"idle", "idle tick, ms", "", 1},
		{"verifying", "idle tick, 20,000 prompts await verification, ms", "5", 1},
		{"unrouted", "idle tick, 20,000 prompts have no route, ms", "5", 1},
	}
}

// prompts makes a table of the outbox's figures, in turn with those of an earlier commit.
func prompts(ctx context.Context, dir, commit, only string) error {
	earlier := filepath.Join(dir, "earlier")
	if err := unpackCommit(ctx, commit, earlier, "bench/prompts"); err != nil {
		return err
	}

	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n| what | build | now | %s | aim |\n|---|---|---:|---:|---|\n", machine(), commit)
	for _, build := range []string{"cgo", "wasm"} {
		programs := []string{filepath.Join(dir, "now-"+build), filepath.Join(dir, "earlier-"+build)}
		for i, source := range []string{".", earlier} {
			if err := buildGoIn(ctx, source, build == "cgo", programs[i], "./bench/prompts"); err != nil {
				return err
			}
		}

		for _, f := range promptFigures() {
			if !strings.Contains(f.name, only) {
				continue
			}
			got, err := f.take(ctx, dir, programs)
			if err != nil {
				return fmt.Errorf("%s, %s: %w", f.name, build, err)
			}
			fmt.Fprintf(os.Stderr, "bench: %s, %s, at a load of %s\n", f.name, build, load())
			fmt.Fprintf(&b, "| %s | %s | %.2f | %.2f | %s |\n", f.name, build, median(got[0]), median(got[1]), f.aim)
		}
	}

	_, err := os.Stdout.WriteString(b.String())
	return err
}

// take returns the figures of each program, which take turns.
func (f promptFigure) take(ctx context.Context, dir string, programs []string) ([][]float64, error) {
	got := make([][]float64, len(programs))
	for turn := range f.rounds * len(programs) {
		i := turn % len(programs)
		db, remove, err := fresh(dir)
		if err != nil {
			return nil, err
		}

		cmd := exec.CommandContext(ctx, programs[i], f.what, db)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		remove()
		if err != nil {
			return nil, err
		}

		figure, err := strconv.ParseFloat(strings.TrimSpace(string(out)), 64)
		if err != nil {
			return nil, err
		}
		got[i] = append(got[i], figure)
	}
	return got, nil
}

// fresh is a path for a database of its own.
func fresh(dir string) (path string, remove func(), err error) {
	own, err := os.MkdirTemp(dir, "db-")
	return filepath.Join(own, "x.db"), func() { _ = os.RemoveAll(own) }, err
}
