// Command python measures workers in Python: the time from a publish to their handler, beside that of a worker
// in Go, and the rate at which they handle large jobs. It measures SQLite, and with -server also PostgreSQL.
// Run it in the root of the repository, after make build-cgo. It fails if Python's time misses its bound.
// bench/README.md has the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
)

// run is the state of the benchmark.
type run struct {
	build     string   // cgo or wasm
	clones    []string // whose Python packages and programs are measured; the first is this one
	server    string   // empty if only SQLite is measured
	dir       string
	databases int // how many it has made
}

func main() {
	r := run{clones: []string{"."}}
	flag.StringVar(&r.build, "build", "cgo", "use the programs of this build, cgo or wasm")
	flag.StringVar(&r.server, "server", "", "also measure this PostgreSQL server; bench/server.sh gives it")
	flag.Func("beside", "also measure the package and the built programs of the clone in this `folder`", func(clone string) error {
		r.clones = append(r.clones, clone)
		return nil
	})
	database := flag.String("worker", "", "be the worker in Go, on this database")
	jobs := flag.Int("jobs", 0, "with -worker: end after this many jobs")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	if *database != "" {
		err = work(ctx, *database, *jobs)
	} else {
		err = r.measure(ctx)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "python:", err)
		os.Exit(1)
	}
}

func (r *run) measure(ctx context.Context) (err error) {
	if r.dir, err = os.MkdirTemp("", "tundish-python-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()

	if err := os.WriteFile(r.config(), []byte("format: 1\n"), 0o600); err != nil {
		return err
	}
	if err := r.compareRates(ctx); err != nil {
		return err
	}
	return r.compareDelays(ctx)
}

// config returns the path of a configuration that hides the user's.
func (r *run) config() string { return filepath.Join(r.dir, "config.yml") }

// newDatabase returns the address of a new schema on server, or the path of a new file if server is empty.
func (r *run) newDatabase(server string) string {
	r.databases++
	if server != "" {
		return fmt.Sprint(server, "&schema=", filepath.Base(r.dir), "-", r.databases)
	}
	return filepath.Join(r.dir, fmt.Sprint(r.databases, ".db"))
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func printf(format string, args ...any) { _, _ = fmt.Fprintf(os.Stdout, format, args...) }
