package app_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// lateHouse shares the database of other. Its first turn leases item 1, and the answer is delayed on its way.
// As with a server, that answer sets the clock to the time at which it was sent. It refuses the other turns.
func lateHouse(other *house, delay time.Duration) *house {
	clock := ports.NewServerClock()
	clock.Set(time.Now())
	setClock := func() error { clock.Set(time.Now()); return nil }
	store, isFirst := &lockedStore{distantStore{memoryStore: openStore(other.place)}, setClock}, true
	takeTurn := func(ctx context.Context, turn private.OptimisticTurn) (private.TurnOutcome, error) {
		if !isFirst {
			return private.TurnOutcome{}, nil
		}
		lease := turn.Grant
		isFirst, lease.Item, lease.Attempts = false, 1, 1
		err := store.Update(ctx, func(tx storage.Writer) error { return tx.PutLease(lease) })
		sent := time.Now()
		time.Sleep(delay) // on the fake clock
		clock.Set(sent)
		items := []inbox.Item{{ID: 1, Queue: "q", Payload: []byte("7")}}
		return private.TurnOutcome{Tried: true, Stored: true, After: 1, Leases: []inbox.Lease{lease}, Items: items}, err
	}
	store.Offer = private.New(private.Store{Self: store, TakeTurn: takeTurn})
	in, err := app.New(app.Options{Store: store, Clock: clock, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)})
	other.must(err)
	return &house{T: other.T, Inbox: in}
}

// Rules: LIB-3.1, PG-6.15
func TestLateAnswerToATurnStartsNoHandlerWithoutALease(t *testing.T) {
	const lease = 4 * time.Second
	for name, c := range map[string]struct {
		delay    time.Duration
		hasRival bool
		want     []string
	}{
		"just in time":           {lease - 500*time.Millisecond, true, []string{"the worker begins", "the worker finishes"}},
		"too late":               {2 * lease, false, []string{"the worker begins", "the worker finishes"}},
		"too late, with a rival": {2 * lease, true, []string{"the rival begins", "the rival finishes"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			other, _ := slowHouse(t, memory.New(), 0)
			other.publish("q", "7")
			events := make(chan string, 10)
			var log strings.Builder
			consumer := app.Consumer{Lease: lease, Log: slog.New(slog.NewTextHandler(&log, nil))}
			consume := func(h *house, who string) (stop func() error) {
				return h.consume(consumer, func(ctx context.Context, _ app.Delivery) error {
					events <- who + " begins"
					select {
					case <-ctx.Done():
					case <-time.After(3 * lease):
						events <- who + " finishes"
					}
					return ctx.Err()
				})
			}
			stopWorker, stopRival := consume(lateHouse(other, c.delay), "the worker"), func() error { return nil }
			if elapse(time.Second); c.hasRival {
				stopRival = consume(other, "the rival")
			}
			elapse(time.Minute)
			other.must(stopWorker())
			other.must(stopRival())

			if warned := strings.Contains(log.String(), "the handler was not called"); warned != (c.delay > lease) {
				t.Errorf("%s: the log is %q", name, log.String())
			}
			close(events)
			var got []string
			for event := range events {
				got = append(got, event)
			}
			if diff := cmp.Diff(c.want, got); diff != "" || other.fate(1) != "acked" {
				t.Errorf("%s: the item is %s; events (-want +got):\n%s", name, other.fate(1), diff)
			}
		})
	}
}
