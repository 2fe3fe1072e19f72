// Command order measures what order by key costs a consumer with eight workers: the pages and the memory
// for backlogs of two sizes, and the rate if all keys differ. It measures SQLite, and with -server also
// PostgreSQL. It needs Linux, and fails if a figure misses its bound. bench/README.md has the method.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
)

const (
	smallBacklog = 2000 // jobs; so many are also handled of the large backlog
	rateJobs     = 5000

	maxGrowth = 1.5 // of pages and memory, from the small backlog to the large one
	minRate   = 0.6 // with order, as a share of the rate without
)

// run is the state of the benchmark.
type run struct {
	largeBacklog, rounds int
	dir                  string
	server               string // empty while SQLite is measured
	databases            int    // how many it has made
	missed               []error
}

func main() {
	var r run
	flag.IntVar(&r.largeBacklog, "jobs", 50*smallBacklog, "the size of the large backlog")
	flag.IntVar(&r.rounds, "rounds", 5, "how often the rates are measured")
	server := flag.String("server", "", "also measure this PostgreSQL server; bench/server.sh gives it")
	task := flag.String("worker", "", "be the measured process, with this task as JSON")
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelError) // each new database would warn that its schema is raised

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	if *task != "" {
		err = work(ctx, *task)
	} else {
		err = r.measure(ctx, *server)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "order:", err)
		os.Exit(1)
	}
}

func (r *run) measure(ctx context.Context, server string) (err error) {
	if r.largeBacklog < smallBacklog || r.rounds < 1 {
		return fmt.Errorf("give at least %d jobs and one round", smallBacklog)
	}
	if r.dir, err = os.MkdirTemp("", "tundish-order-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	for _, r.server = range slices.Compact([]string{"", server}) {
		if err := r.measureStore(ctx); err != nil {
			return err
		}
	}
	return errors.Join(r.missed...)
}

func (r *run) measureStore(ctx context.Context) error {
	r.printHead(fmt.Sprint(smallBacklog, " jobs"), fmt.Sprint(r.largeBacklog, " jobs"))
	if err := r.compareBacklogs(ctx, "one key", func(int) int { return 1 }); err != nil {
		return err
	}
	if err := r.compareBacklogs(ctx, "ten jobs a key", func(jobs int) int { return jobs / 10 }); err != nil {
		return err
	}
	r.printHead("without order", "with order")
	return r.compareRates(ctx)
}

// compareBacklogs prints the costs of a job in both backlogs. keys returns the number of keys for a number of jobs.
func (r *run) compareBacklogs(ctx context.Context, name string, keys func(jobs int) int) error {
	var pages, memory [2]float64
	for i, jobs := range []int{smallBacklog, r.largeBacklog} {
		db := r.newDatabase()
		if err := db.fill(ctx, jobs, keys(jobs), true); err != nil {
			return err
		}

		lining, err := db.measure(ctx, task{Jobs: jobs, OnlyLinesUp: true})
		if err == nil {
			err = db.unparkAll(ctx)
		}
		if err != nil {
			return err
		}

		handling, err := db.measure(ctx, task{Jobs: smallBacklog})
		if err != nil {
			return err
		}
		pages[i], memory[i] = lining.Pages+handling.Pages, max(lining.Megabytes, handling.Megabytes)
	}

	r.printRow(name+": pages for each job", pages, pages[1] <= maxGrowth*pages[0])
	r.printRow(name+": the worker's memory, MB", memory, memory[1] <= maxGrowth*memory[0])
	return nil
}

// compareRates prints the round with the median ratio of the rates.
func (r *run) compareRates(ctx context.Context) error {
	rounds := make([][2]cost, r.rounds)
	for round := range rounds {
		for i, isOrdered := range []bool{false, true} {
			db := r.newDatabase()
			err := db.fill(ctx, rateJobs, rateJobs, isOrdered)
			if err == nil {
				rounds[round][i], err = db.measure(ctx, task{Jobs: rateJobs})
			}
			if err != nil {
				return err
			}
		}
	}

	ratio := func(round [2]cost) float64 { return round[1].Rate / round[0].Rate }
	slices.SortFunc(rounds, func(a, b [2]cost) int { return cmp.Compare(ratio(a), ratio(b)) })
	median := rounds[len(rounds)/2]

	r.printRow("all keys differ: pages for each job", [2]float64{median[0].Pages, median[1].Pages}, true)
	r.printRow("all keys differ: jobs a second", [2]float64{median[0].Rate, median[1].Rate}, ratio(median) >= minRate)
	return nil
}

func (r *run) newDatabase() database {
	r.databases++
	if r.server != "" {
		return database(fmt.Sprint(r.server, "&schema=", filepath.Base(r.dir), "-", r.databases))
	}
	return database(filepath.Join(r.dir, fmt.Sprint(r.databases, ".db")))
}

func (r *run) storeName() string {
	if r.server != "" {
		return "PostgreSQL"
	}
	return "SQLite"
}

func (r *run) printHead(first, second string) {
	_, _ = fmt.Fprintf(os.Stdout, "\n| %s | %s | %s | ratio |\n|---|---:|---:|---:|\n", r.storeName(), first, second)
}

func (r *run) printRow(name string, values [2]float64, isWithinBound bool) {
	_, _ = fmt.Fprintf(os.Stdout, "| %s | %.1f | %.1f | %.2f |\n", name, values[0], values[1], values[1]/values[0])
	if !isWithinBound {
		r.missed = append(r.missed, fmt.Errorf("on %s, the row %q misses its bound", r.storeName(), name))
	}
}
