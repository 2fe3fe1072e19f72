package app_test

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// lockedStore fails to write if lock does.
type lockedStore struct {
	distantStore
	lock func() error
}

func (s *lockedStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	if err := s.lock(); err != nil {
		return err
	}
	return s.distantStore.Update(ctx, fn)
}

// withholdingHouse shares the database of other. Its first turn leases item 1 without its payload, as a server
// does with a large one. It refuses the other turns.
func withholdingHouse(other *house, read func(context.Context) ([]byte, error), lock func() error) *house {
	store, isFirst := &lockedStore{distantStore{memoryStore: openStore(other.place)}, lock}, true
	takeTurn := func(ctx context.Context, turn private.OptimisticTurn) (private.TurnOutcome, error) {
		if !isFirst {
			return private.TurnOutcome{}, nil
		}
		lease := turn.Grant
		isFirst, lease.Item, lease.Attempts = false, 1, 1
		err := store.distantStore.Update(ctx, func(tx storage.Writer) error { return tx.PutLease(lease) })
		return private.TurnOutcome{Tried: true, Stored: true, After: 1, Leases: []inbox.Lease{lease}, Items: []inbox.Item{{ID: 1, Queue: "q"}}}, err
	}
	store.Offer = private.New(private.Store{Self: store, TakeTurn: takeTurn, ReadContents: func(ctx context.Context, _ []int64) ([]inbox.Item, error) {
		content, err := read(ctx)
		return []inbox.Item{{Payload: content}}, err
	}})
	in, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)})
	other.must(err)
	return &house{T: other.T, Inbox: in}
}

// Rules: PG-6.15
func TestPayloadThatComesLateCostsNoAttempt(t *testing.T) {
	outage := &domain.Error{Code: domain.IO, Text: "the connection was lost"}
	duringOutage := func(since time.Duration) ([]byte, error) {
		if since < time.Minute {
			return nil, outage
		}
		return []byte("7"), nil
	}
	for name, read := range map[string]func(since time.Duration) ([]byte, error){
		"a slow link": func(time.Duration) ([]byte, error) {
			time.Sleep(time.Minute) // many leases long, on the fake clock
			return []byte("7"), nil
		},
		"an outage":          duringOutage,
		"no renewals either": duringOutage,
		"a lasting error":    func(time.Duration) ([]byte, error) { return nil, &domain.Error{Code: domain.Denied} },
	} {
		synctest.Test(t, func(t *testing.T) {
			other, _ := slowHouse(t, memory.New(), 0)
			other.publish("q", "7")
			began := time.Now()
			var attempts []int
			lock := func() (err error) {
				if since := time.Since(began); name == "no renewals either" && since > 0 {
					_, err = duringOutage(since)
				}
				return err
			}
			worker := withholdingHouse(other, func(context.Context) ([]byte, error) { return read(time.Since(began)) }, lock)
			stop := worker.consume(app.Consumer{Lease: 3 * time.Second, MaxAttempts: 1}, func(ctx context.Context, d app.Delivery) error {
				if attempts = append(attempts, d.Attempt); string(d.Payload) != "7" {
					t.Errorf("%s: the handler got %q", name, d.Payload)
				}
				return ctx.Err()
			})
			elapse(2 * time.Minute)
			other.must(stop())
			if fate := other.fate(1); !slices.Equal(attempts, []int{1}) || fate != "acked" {
				t.Errorf("%s: the attempts were %v, and the item is %s", name, attempts, fate)
			}
		})
	}
}
