// Command prompts takes one figure of the outbox on a new database, and prints it. It uses only
// what the last release has too, so that bench/prompts.go can build it against that.
//
// Its arguments are the name of the figure and the path of the database.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// place is an open database.
type place interface {
	storage.Outbox
	Close() error
}

// site is an outbox with the default settings.
type site struct {
	path  string
	store storage.Outbox
	*outbox.Service
}

func main() {
	if err := work(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "prompts:", err)
		os.Exit(1)
	}
}

func work(ctx context.Context, args []string) (err error) {
	figures := map[string]func(site, context.Context) (float64, error){
		"accepts": site.accepts, "kills": site.kills, "burst": site.burst, "latency": site.latency,
		"flood": site.flood, "trickle": site.trickle, // the other processes of kills and latency
		"idle": idle(0, 0), "verifying": idle(crowd, 0), "unrouted": idle(0, crowd),
	}
	if len(args) != 2 || figures[args[0]] == nil {
		return fmt.Errorf("%q are not a figure and a database; see bench/prompts.go", args)
	}

	store, err := openStore(ctx, args[1])
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	service, err := outbox.New(outbox.Options{Store: store})
	if err != nil {
		return err
	}

	figure, err := figures[args[0]](site{args[1], store, service}, ctx)
	if err == nil {
		_, err = fmt.Fprintln(os.Stdout, figure)
	}
	return err
}

func nothing(context.Context, string, string, outbox.Entry) error { return nil }

// start runs a worker, and returns after its first tick.
func (s site) start(ctx context.Context, d outbox.Deliverer) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	over := make(chan struct{})
	go func() {
		defer close(over)
		_ = s.Run(ctx, d, 0) // it has a deliverer, and that returns at once
	}()
	stop = func() {
		cancel()
		<-over
	}
	for {
		status, err := s.Status(ctx)
		if err != nil || !status.LastLoopAt.IsZero() {
			return stop, err
		}
		<-time.After(5 * time.Millisecond)
	}
}

// prepare leaves the database as a worker does, with all tables and indexes.
func (s site) prepare(ctx context.Context) error {
	stop, err := s.start(ctx, nothing)
	stop()
	return err
}

func ms(d time.Duration) float64 { return d.Seconds() * 1000 }

func median(took []time.Duration) float64 { return ms(slices.Sorted(slices.Values(took))[len(took)/2]) }
