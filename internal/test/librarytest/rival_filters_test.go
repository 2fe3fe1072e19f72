package librarytest

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
)

// Rules: LIB-2.12
func TestOneOfTwoFiltersWinsWhenSixteenWorkersStartAtOnce(t *testing.T) {
	for name, filters := range map[string][2]string{
		"two filters":       {".payload > 0", ".payload > 1"},
		"a filter and none": {"", ".payload > 0"},
	} {
		t.Run(name, func(t *testing.T) {
			onBoth(t, func(t *testing.T, database string) { startRivalWorkers(t, database, filters) })
		})
	}
}

// startRivalWorkers starts sixteen workers on a new subscription, each with connections of its own and one of two
// filters. Each must either be refused or run a job.
func startRivalWorkers(t *testing.T, database string, filters [2]string) {
	const workers = 16
	type outcome struct {
		filter string
		err    error // nil if the worker has got a job
	}
	box := open(t, database)
	must(box.Publish(t.Context(), message("other", "1"))) // creates the database

	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	start, outcomes := make(chan struct{}), make(chan outcome, 3*workers)
	for i := range workers {
		own := open(t, database)
		c := tundish.Consumer{Subscription: "jobs", Queue: "q", Filter: filters[i%2], Log: slog.New(slog.DiscardHandler)}
		hold := func(context.Context, tundish.Delivery) error {
			outcomes <- outcome{filter: c.Filter}
			<-ctx.Done() // leave the other jobs to the other workers
			return nil
		}
		running.Go(func() {
			<-start
			err := own.Consume(ctx, c, hold)
			for domain.CodeOf(err) == domain.Busy { // the machine has stalled
				err = own.Consume(ctx, c, hold)
			}
			if err != nil {
				outcomes <- outcome{filter: c.Filter, err: err}
			}
		})
	}
	close(start)

	refused, started := map[string]int{}, map[string]int{}
	for i := range workers {
		if i == workers/2 { // the losers were refused while the queue was still empty
			for range workers / 2 {
				must(box.Publish(ctx, message("q", "2")))
			}
		}
		select {
		case o := <-outcomes:
			if o.err == nil {
				started[o.filter]++
			} else if strings.Contains(o.err.Error(), "never changes its subscription's filter") {
				refused[o.filter]++
			} else {
				t.Fatal(o.err)
			}
		case <-ctx.Done():
			t.Fatalf("only these workers were refused: %v, and these have started: %v", refused, started)
		}
	}

	winner, loser := filters[0], filters[1]
	if must(box.Overview(ctx)).Subscriptions[0].Rules.Filter != winner {
		winner, loser = loser, winner
	}
	equal(t, "the started workers", fmt.Sprint(started), fmt.Sprint(map[string]int{winner: workers / 2}))
	equal(t, "the refused workers", fmt.Sprint(refused), fmt.Sprint(map[string]int{loser: workers / 2}))
}
