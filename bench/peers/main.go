//go:build unix

// Command peers compares the Go library with other job queues on SQLite, and prints a table. It is a
// separate module, so that they stay out of tundish's go.mod. Run it on a quiet machine:
//
//	go run -C bench/peers .
//
// All queues use the SQLite driver that tundish links, so CGO_ENABLED=0 measures the other one.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
)

type options struct {
	rounds                          int
	only, dir, queue, work, profile string
}

func main() {
	var o options
	flag.IntVar(&o.rounds, "n", 5, "rounds of each rate")
	flag.StringVar(&o.only, "only", "", "measure the rows whose name holds this text")
	flag.StringVar(&o.dir, "dir", "", "where the temporary folders are made")
	flag.StringVar(&o.queue, "queue", "", "measure only this queue, in the first row and once, and print the figure")
	flag.StringVar(&o.profile, "cpuprofile", "", "with -queue: write a profile to this file")
	flag.StringVar(&o.work, "work", "", "with -queue: be the worker of this database, and print the delay of each job")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) error {
	chosen := slices.DeleteFunc(rows(), func(r row) bool { return !strings.Contains(r.name, o.only) })
	switch {
	case len(chosen) == 0:
		return fmt.Errorf("no row has %q in its name", o.only)
	case o.rounds < 1:
		return fmt.Errorf("-n is %d, and must be at least 1", o.rounds)
	case o.work != "":
		return printDelays(ctx, setup{row: chosen[0], queue: o.queue, path: o.work})
	case o.queue != "":
		return printFigure(ctx, chosen[0], o)
	}

	fmt.Fprintf(os.Stdout, "On %s:\n\n", describeFileSystem(ctx, cmp.Or(o.dir, os.TempDir())))
	fmt.Fprintf(os.Stdout, "| | %s | tundish ÷ best peer |\n|---|%s\n", strings.Join(queueNames(), " | "), strings.Repeat("---:|", len(queueNames())+1))
	for _, r := range chosen {
		if err := printRow(ctx, r, o); err != nil {
			return err
		}
	}
	return nil
}

// printRow measures the queues in turn, each time in a new process, and prints their medians.
func printRow(ctx context.Context, r row, o options) error {
	rounds, best, format := 1, slices.Min[[]float64], "%.1f"
	if r.isRate {
		rounds, best, format = o.rounds, slices.Max, "%.0f"
	}

	figures := map[string][]float64{}
	for range rounds {
		for _, name := range queueNames() {
			out, err := self(ctx, "-queue", name, "-only", r.name, "-dir", o.dir).Output()
			if err != nil {
				return fmt.Errorf("%s, %s: %w", name, r.name, err)
			}
			figure, err := strconv.ParseFloat(strings.TrimSpace(string(out)), 64)
			if err != nil {
				return err
			}
			figures[name] = append(figures[name], figure)
		}
	}

	var medians []float64
	var cells []string
	for _, name := range queueNames() {
		figure, cell := median(figures[name]), "never"
		if !math.IsInf(figure, 1) {
			cell = fmt.Sprintf(format, figure)
		}
		medians, cells = append(medians, figure), append(cells, cell)
	}

	ratio := "" // there is none to a figure near zero
	if peer := best(medians[1:]); peer >= 0.1 {
		ratio = fmt.Sprintf("%.2f", medians[0]/peer)
	}
	fmt.Fprintf(os.Stdout, "| %s | %s | %s |\n", r.name, strings.Join(cells, " | "), ratio)
	return nil
}

// printFigure measures one queue on a new database.
func printFigure(ctx context.Context, r row, o options) (err error) {
	dir, err := os.MkdirTemp(o.dir, "tundish-peers-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	s := setup{row: r, queue: o.queue, path: filepath.Join(dir, "queue.db"), isNew: true}
	q, err := open(ctx, s)
	if err != nil {
		return err
	}
	if q.close != nil {
		defer func() { err = errors.Join(err, q.close()) }()
	}

	if o.profile != "" {
		file, err := os.Create(o.profile)
		if err != nil {
			return err
		}
		defer file.Close()
		if err := pprof.StartCPUProfile(file); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}

	figure, err := r.measure(context.WithoutCancel(ctx), q, s) // with a context that can end, cgo's driver starts a goroutine for each statement
	if err == nil {
		fmt.Fprintf(os.Stdout, "%.3f\n", figure)
	}
	return err
}

// self returns a command that runs this program, and interrupts it when ctx ends.
func self(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, os.Args[0], args...)
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}

func median(figures []float64) float64 { return slices.Sorted(slices.Values(figures))[len(figures)/2] }
