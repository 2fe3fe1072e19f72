package faults

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

// Race lets another process act between two transactions of a use case.
type Race struct {
	actsAfter    int64 // so many transactions
	transactions atomic.Int64
	act          func() // nil while transactions are not counted
}

// EachRace calls run with a race that acts before the first transaction, then before the second, and so on.
// In the last run, it has not acted. It stops early if the test has failed.
func EachRace(t *testing.T, run func(*Race)) {
	t.Helper()
	for n := int64(0); !t.Failed(); n++ {
		race := &Race{actsAfter: n}
		run(race)

		if !race.HasActed() {
			if n == 0 {
				t.Error("the store was not used")
			}
			return
		}
	}
}

// Store returns base with transactions that take part in the race.
func (r *Race) Store(base storage.Store) storage.Store { return racingStore{base, r} }

// Start begins to count the transactions. act is what the other process does, and may use the store too.
func (r *Race) Start(act func()) { r.act = act }

// Stop ends the race, so that the test can read the result.
func (r *Race) Stop() { r.act = nil }

// HasActed reports whether the other process has had its turn.
func (r *Race) HasActed() bool { return r.transactions.Load() > r.actsAfter }

// next counts a transaction, and lets the other process act if that is due.
func (r *Race) next() {
	if r.act != nil && r.transactions.Add(1) == r.actsAfter+1 {
		r.act()
	}
}

type racingStore struct {
	storage.Store
	race *Race
}

func (s racingStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	s.race.next()
	return s.Store.View(ctx, fn)
}

func (s racingStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	s.race.next()
	return s.Store.Update(ctx, fn)
}
