package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// load is crowd for goroutines that share one Inbox. It says "ready" on standard error, and begins
// when its input ends.
func load(ctx context.Context, what, number, path string, n int) error {
	clients, err := strconv.Atoi(number)
	if err != nil {
		return err
	}
	store, err := openPlace(ctx, path)
	if err != nil {
		return err
	}
	defer store.Close()
	keeps, backlog := inbox.Retention{}, 1
	switch what {
	case "full":
		keeps = inbox.DefaultRetention()
		backlog = int(keeps.MaxItems)
	case "consume":
		backlog = n
	}
	mail, err := app.New(app.Options{
		Store: store, Expressions: jq.New(), Payloads: payload.New(), Retention: func(string) inbox.Retention { return keeps },
	})
	if err != nil {
		return err
	}
	draft, err := mail.Prepare(ctx, app.Message{Queue: "q", Payload: []byte(small())})
	if err != nil {
		return err
	}
	if _, err := mail.PublishAll(ctx, "q", slices.Repeat([]app.Draft{draft}, backlog)); err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "ready")
	_, _ = io.Copy(io.Discard, os.Stdin)
	if what == "consume" {
		return consume(ctx, mail, clients, n)
	}
	return publishFor(time.Duration(n)*time.Millisecond, clients, func(client, count int) error {
		m := app.Message{Queue: "q", Payload: []byte(small())}
		switch what {
		case "queues":
			m.Queue += strconv.Itoa(client % 8)
		case "dedupe":
			m.Dedupe = fmt.Sprint(client, count)
		}
		_, err := mail.Publish(ctx, m)
		return err
	})
}

// publishFor calls publish from several goroutines for some time, and prints the figures.
func publishFor(length time.Duration, clients int, publish func(client, count int) error) error {
	took, failed := make([][]time.Duration, clients), make([]error, clients)
	var all sync.WaitGroup
	begun := time.Now()
	for i := range clients {
		all.Go(func() {
			for failed[i] == nil && time.Since(begun) < length {
				begun := time.Now()
				failed[i] = publish(i, len(took[i]))
				took[i] = append(took[i], time.Since(begun))
			}
		})
	}
	all.Wait()
	return report(slices.Concat(took...), length, errors.Join(failed...))
}

// consume prints how many items were handled in a second, until the last ack was stored.
func consume(ctx context.Context, mail *app.Inbox, workers, n int) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var handled atomic.Int64
	begun := time.Now()
	err := mail.Consume(ctx, app.Consumer{Subscription: "s", Queue: "q", Workers: workers}, func(context.Context, app.Delivery) error {
		if handled.Add(1) == int64(n) {
			stop()
		}
		return nil
	})
	if err == nil {
		_, err = fmt.Fprintln(os.Stdout, float64(n)/time.Since(begun).Seconds())
	}
	return err
}
