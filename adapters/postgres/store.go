// Package postgres keeps inbox and outbox in a schema of a PostgreSQL database, so that
// several machines share them.
package postgres

import (
	"context"
	"sync/atomic"

	"github.com/tundish-go/tundish/adapters/internal/unwrapped"
	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/inbox"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/adapters/postgres/outbox"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// Store implements [storage.Store] and [storage.Outbox].
type Store struct {
	outbox.Store
	optimisticOffer
	db         *db.DB
	lastLookup atomic.Pointer[inbox.Lookup] // by the last View; it is asked again with the next one
	limits     inbox.LimitsCache

	created atomic.Bool // ScheduleIn has made sure that the tables exist
}

var (
	_ storage.Store   = (*Store)(nil)
	_ storage.Archive = (*Store)(nil)
	_ storage.Clocked = (*Store)(nil)
)

// Open prepares a store at an address such as postgres://host/database?schema=team. It
// connects to nothing yet. A bad address returns code Invalid at once (PG-12, PG-13).
func Open(address string) (*Store, error) {
	d, err := db.Open(address, migrations())
	if err != nil {
		return nil, err
	}
	s := &Store{Store: outbox.New(d), db: d}
	s.optimisticOffer = private.New(s.publishOptimistically)
	return s, nil
}

// migrations returns the scripts for each version of the schema. Never change a released
// one, except for what belongs to no version.
func migrations() []string { return []string{inbox.Schema + outbox.Schema + unversioned.Create} }

// Clock returns the time of the server (PG-5). It is known after the first transaction.
func (s *Store) Clock() ports.Clock { return s.db.Clock() }

// Exists reports whether there is an inbox. It creates nothing.
func (s *Store) Exists(ctx context.Context) (bool, error) { return s.db.Exists(ctx) }

// Commits counts what was committed to the inbox. It is for processes that wait, and
// costs one round trip on a connection that is kept (PG-11).
func (s *Store) Commits(ctx context.Context) (int64, error) { return s.db.Number(ctx, inbox.Commits) }

// Trips returns the number of round trips to the server so far. To connect counts as one.
func (s *Store) Trips() int64 { return s.db.Trips() }

// Close implements [storage.Store].
func (s *Store) Close() error { return s.db.Close() }

// Leave is Close.
func (s *Store) Leave() error { return s.Close() }

// TrimLog does nothing: the server looks after its log.
func (s *Store) TrimLog() {}

// Maintained is false: nobody maintains the inbox from outside the server.
func (s *Store) Maintained() bool { return false }

// View implements [storage.Store].
func (s *Store) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.ViewArchive(ctx, func(r storage.ArchiveReader) error { return fn(r) })
}

// Update implements [storage.Store].
func (s *Store) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.UpdateArchive(ctx, func(w storage.ArchiveWriter) error { return fn(w) })
}

// ViewArchive implements [storage.Archive].
func (s *Store) ViewArchive(ctx context.Context, fn func(storage.ArchiveReader) error) error {
	lookup, err := inbox.View(ctx, s.db, s.lastLookup.Load(), func(r inbox.Reader) error { return fn(r) })
	s.lastLookup.Store(lookup)
	return err
}

// UpdateArchive implements [storage.Archive].
func (s *Store) UpdateArchive(ctx context.Context, fn func(storage.ArchiveWriter) error) error {
	return inbox.Update(ctx, s.db, s.lastLookup.Load(), &s.limits, func(w inbox.Writer) error { return fn(unwrapped.Offer(ctx, w)) })
}
