package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/app"
)

// soak publishes for a long time, and prints the rate of each tenth as a cell of a table. With
// workers, it counts handled items, and publishers wait for the workers so that no backlog grows.
// On a server, it adds the rows of a pageCounter.
func soak(ctx context.Context, mail *app.Inbox, database string, length time.Duration, clients int, workers bool, publish func(client, count int) error) error {
	pages := pageCounter{database: database}
	if err := pages.sample(ctx, 0); err != nil {
		return err
	}

	ctx, stop := context.WithCancelCause(ctx)
	var all sync.WaitGroup
	var done, ahead atomic.Int64
	if workers {
		all.Go(func() {
			consumer := app.Consumer{Subscription: "q0", Workers: clients, Log: slog.New(slog.DiscardHandler)}
			stop(mail.Consume(ctx, consumer, func(context.Context, app.Delivery) error {
				done.Add(1)
				ahead.Add(-1)
				return nil
			}))
		})
		ahead.Store(10_000)
	}

	for i := range clients {
		all.Go(func() {
			for ctx.Err() == nil {
				if ahead.Load() > 1000 {
					<-time.After(time.Millisecond) // the workers need longer than this for their backlog
				} else if err := publish(i, 0); err != nil {
					stop(err)
				} else if workers {
					ahead.Add(1)
				} else {
					done.Add(1)
				}
			}
		})
	}

	for range 10 {
		select {
		case <-time.After(length / 10):
			jobs := done.Swap(0)
			_, _ = fmt.Fprintf(os.Stdout, " %.0f |", float64(jobs)/(length/10).Seconds())
			if err := pages.sample(ctx, jobs); err != nil {
				stop(err)
			}
		case <-ctx.Done():
		}
	}

	stop(nil)
	all.Wait()

	_, _ = fmt.Fprint(os.Stdout, pages.rows())
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}
