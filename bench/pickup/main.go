// Command pickup measures how soon an idle service on PostgreSQL starts a job, beside River. It prints the median time
// from the start of a publish to the start of its handler: with 1, 4 and 16 replicas beside the server, with 1 and 4
// replicas 1 ms away, and after a short transaction of the application.
//
//	BENCH='go run ./bench/pickup' sh bench/server.sh
//
// Each replica and the publisher is a process. The two libraries take turns, in several rounds for each row.
// bench/README.md has the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/tundish-go/tundish/bench/internal/delay"
)

// row is one line of the table.
type row struct {
	name      string
	replicas  int
	isDistant bool
	publisher string // the publisher's role
}

func rows() []row {
	return []row{
		{name: "1 replica", replicas: 1, publisher: "publish"},
		{name: "4 replicas", replicas: 4, publisher: "publish"},
		{name: "16 replicas", replicas: 16, publisher: "publish"},
		{name: "1 replica, 1 ms away", replicas: 1, isDistant: true, publisher: "publish"},
		{name: "4 replicas, 1 ms away", replicas: 4, isDistant: true, publisher: "publish"},
		{name: "1 replica, after `PublishTx`", replicas: 1, publisher: "tx"},
	}
}

type options struct {
	server       string
	rounds, jobs int
}

func main() {
	var o options
	flag.StringVar(&o.server, "server", "", "the PostgreSQL server; bench/server.sh gives it")
	flag.IntVar(&o.rounds, "rounds", 3, "how often each library takes its turn in a row")
	flag.IntVar(&o.jobs, "jobs", 31, "the number of timed jobs in a round")
	role := flag.String("role", "", "be one process of a round: work, publish or tx")
	flag.Parse()

	var err error
	if *role != "" {
		err = play(context.Background(), o.server, *role)
	} else {
		err = printTable(context.Background(), o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "pickup:", err)
		os.Exit(1)
	}
}

func printTable(ctx context.Context, o options) (err error) {
	server, err := url.Parse(o.server)
	if err != nil || o.server == "" {
		return errors.New("no server is given; run BENCH='go run ./bench/pickup' sh bench/server.sh")
	}
	proxy, err := delay.Start(ctx, filepath.Join(server.Query().Get("host"), ".s.PGSQL.5432"), time.Millisecond)
	if err != nil {
		return err
	}
	distant := fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable", server.User, proxy.Addr())

	dir, err := os.MkdirTemp("", "pickup")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	ours, river, err := libraries(ctx, dir, o.server)
	if err != nil {
		return err
	}

	table := "| median ms from a publish to its handler | tundish | River | tundish ÷ River | in single rounds |\n|---|---:|---:|---:|---:|\n"
	for _, r := range rows() {
		address := o.server
		if r.isDistant {
			address = distant
		}
		line, err := r.compare(ctx, o, address, ours, river)
		if err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
		if _, err := fmt.Fprintln(os.Stdout, table+line); err != nil {
			return err
		}
		table = ""
	}
	return nil
}

// library returns the command for one process of a round.
type library func(ctx context.Context, address, role string) *exec.Cmd

// libraries builds River's twin of this program in dir, and creates River's tables.
func libraries(ctx context.Context, dir, server string) (ours, river library, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	ours = func(ctx context.Context, address, role string) *exec.Cmd {
		return exec.CommandContext(ctx, self, "-server", fmt.Sprint(address, "&schema=pickup_", os.Getpid()), "-role", role)
	}
	twin := filepath.Join(dir, "river")
	river = func(ctx context.Context, address, role string) *exec.Cmd {
		return exec.CommandContext(ctx, twin, address, "pickup "+role, "0", "0")
	}

	for _, cmd := range []*exec.Cmd{exec.CommandContext(ctx, "go", "build", "-C", "bench/river", "-o", twin), river(ctx, server, "migrate")} {
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, nil, fmt.Errorf("preparing River: %w\n%s", err, out)
		}
	}
	return ours, river, nil
}

// compare runs the row's rounds, and returns its line.
func (r row) compare(ctx context.Context, o options, address string, ours, river library) (string, error) {
	var ourDelays, riverDelays, ratios []float64
	for range o.rounds {
		ourRound, err := r.measure(ctx, ours, address, o.jobs)
		if err != nil {
			return "", err
		}
		riverRound, err := r.measure(ctx, river, address, o.jobs)
		if err != nil {
			return "", fmt.Errorf("with River: %w", err)
		}
		ourDelays, riverDelays = append(ourDelays, ourRound...), append(riverDelays, riverRound...)
		ratios = append(ratios, median(ourRound)/median(riverRound))
	}
	our, their := median(ourDelays), median(riverDelays)
	return fmt.Sprintf("| %s | %.1f | %.1f | %.2f | %.2f–%.2f |", r.name, our, their, our/their, slices.Min(ratios), slices.Max(ratios)), nil
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
