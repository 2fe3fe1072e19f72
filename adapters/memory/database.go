// Package memory implements ports/storage for inbox and outbox with maps and slices in
// memory. It is simple, so that it is obviously correct. The tests of the application
// use it, and ports/porttest compares other stores with it. Nothing survives the
// process.
//
// If a caller breaks a condition of the interface, such as an ack of an item that does
// not exist, the store returns an error.
package memory

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/unwrapped"
	"github.com/tundish-go/tundish/adapters/memory/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// lockWait is how long Update waits for the write lock (STO-1).
const lockWait = 5 * time.Second

// Database is a database in memory. All stores that Open returns use it and see each
// other's commits, like several stores on one file.
type Database struct {
	lock    chan struct{} // has one token while a writer works
	current atomic.Pointer[state]
}

// New returns an empty database.
func New() *Database {
	p := &Database{lock: make(chan struct{}, 1)}
	p.current.Store(&state{})
	return p
}

// Open returns a new store. The data stays when the store is closed.
func (p *Database) Open() *Store {
	s := &Store{db: p}
	s.outboxStore = outbox.New(outboxDB{s})
	s.identity = private.NewSelf(s)
	return s
}

// Break makes the stored rules of a subscription unusable, for tests (PULL-10). It
// waits for writers.
func (p *Database) Break(subscription, reason string) error {
	return p.update(context.Background(), func(next *state) error {
		sub, ok := next.subscriptions.Get(subscription)
		if !ok {
			return misuse("break unknown subscription %q", subscription)
		}
		sub.Broken, sub.Rules = reason, onlyQueue(sub.Rules)
		next.subscriptions.Put(subscription, sub)
		return nil
	})
}

// update lets change work on a copy of the database, and then replaces the database by
// it. To roll back, it drops the copy.
func (p *Database) update(ctx context.Context, change func(*state) error) error {
	if err := p.acquire(ctx); err != nil {
		return err
	}
	defer func() { <-p.lock }()
	next := p.current.Load().next()
	if err := ended(ctx); err != nil {
		return err
	}
	if err := change(next); err != nil {
		return err
	}
	if err := ended(ctx); err != nil {
		return err
	}
	p.current.Store(next)
	return nil
}

func (p *Database) acquire(ctx context.Context) error {
	timer := time.NewTimer(lockWait)
	defer timer.Stop()
	select {
	case p.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ended(ctx)
	case <-timer.C:
		return &domain.Error{Code: domain.Busy, Text: "the database stayed locked by another writer", Remedy: "try again"}
	}
}

// ended returns the error of a context that has ended, or nil.
func ended(ctx context.Context) error {
	if ctx.Err() == nil {
		return nil
	}
	return &domain.Error{Code: domain.Deadline, Text: "the time for the database is over", Err: context.Cause(ctx)}
}

// misuse returns the error for a caller that breaks a condition of the interface.
func misuse(format string, args ...any) error {
	return &domain.Error{Code: domain.Internal, Text: fmt.Sprintf(format, args...)}
}

// Store uses a Database. It is safe for concurrent use. It implements [storage.Store] and
// [storage.Outbox].
type Store struct {
	outboxStore
	identity
	db     *Database
	closed atomic.Bool
}

// View implements [storage.Store].
func (s *Store) View(ctx context.Context, fn func(storage.Reader) error) error {
	if err := s.usable(ctx); err != nil {
		return err
	}
	return fn(reader{s.db.current.Load()})
}

// Update implements [storage.Store].
func (s *Store) Update(ctx context.Context, fn func(storage.Writer) error) error {
	if err := s.usable(ctx); err != nil {
		return err
	}
	return s.db.update(ctx, func(next *state) error { return fn(unwrapped.Offer(ctx, writer{reader{next}})) })
}

// Check returns the subscriptions that Break has changed.
func (s *Store) Check(ctx context.Context) (findings []string, err error) {
	err = s.View(ctx, func(r storage.Reader) error {
		subs, err := r.Subscriptions()
		for _, sub := range subs {
			if sub.Broken != "" {
				findings = append(findings, fmt.Sprintf("the subscription %q cannot be used: %s", sub.Name, sub.Broken))
			}
		}
		return err
	})
	return findings, err
}

// Close implements [storage.Store].
func (s *Store) Close() error {
	if s.closed.Swap(true) {
		return storage.ErrClosed
	}
	return nil
}

func (s *Store) usable(ctx context.Context) error {
	if s.closed.Load() {
		return storage.ErrClosed
	}
	return ended(ctx)
}
