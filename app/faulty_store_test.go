package app_test

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/internal/test/faults"
	"github.com/tundish-go/tundish/ports/storage"
)

// faultyStore is a memory store in which each call and each commit can fail.
type faultyStore struct {
	storage.Outbox
	private.Offer[private.Store]
	fault       *faults.Fault
	base        *memory.Store
	hasAllPorts bool
}

// withFewPorts returns a store whose transactions have only the required ports and the states.
func withFewPorts(fault *faults.Fault, base *memory.Store) storage.Store {
	s := &faultyStore{fault: fault, base: base}
	return struct {
		storage.Store
		storage.Archive
	}{s, s}
}

// withAllPorts returns a store with the ports of both SQL stores. It refuses each optimistic request that does not
// fail, so the usual transaction follows.
func withAllPorts(fault *faults.Fault, base *memory.Store) storage.Store {
	s := &faultyStore{Outbox: faults.Outbox(fault, base), fault: fault, base: base, hasAllPorts: true}
	s.Offer = private.New(private.Store{
		Self: s,
		Publish: func(context.Context, private.OptimisticPublish) (private.PublishOutcome, error) {
			return private.PublishOutcome{}, fault.Next()
		},
		TakeTurn: func(context.Context, private.OptimisticTurn) (private.TurnOutcome, error) {
			return private.TurnOutcome{}, fault.Next()
		},
		Poll: func(context.Context, inbox.BoundSubscription, int64) (private.Prospect, bool, error) {
			return private.Prospect{}, false, fault.Next()
		},
		DropRequests: func(context.Context) error { return fault.Next() },
		ReportWrites: func(_ context.Context, written, _ func()) { written() },
	})
	return s
}

func (s *faultyStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.fault.Call(func() error {
		return s.base.View(ctx, func(r storage.Reader) error {
			tx := newFaultyTx(s.fault, r)
			if s.hasAllPorts {
				return fn(tx)
			}
			return fn(struct {
				storage.Reader
				storage.StateReader
			}{tx, tx})
		})
	})
}

func (s *faultyStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.fault.Call(func() error {
		return s.base.Update(ctx, faults.Transaction(s.fault, func(w storage.Writer) error {
			tx := newFaultyTx(s.fault, w)
			if s.hasAllPorts {
				return fn(tx)
			}
			return fn(struct {
				storage.Writer
				storage.StateWriter
			}{tx, tx})
		}))
	})
}

func (s *faultyStore) ViewArchive(ctx context.Context, fn func(storage.ArchiveReader) error) error {
	return s.fault.Call(func() error {
		return s.base.ViewArchive(ctx, func(r storage.ArchiveReader) error { return fn(newFaultyTx(s.fault, r)) })
	})
}

func (s *faultyStore) UpdateArchive(ctx context.Context, fn func(storage.ArchiveWriter) error) error {
	return s.fault.Call(func() error {
		return s.base.UpdateArchive(ctx, faults.Transaction(s.fault, func(w storage.ArchiveWriter) error { return fn(newFaultyTx(s.fault, w)) }))
	})
}

func (s *faultyStore) Check(ctx context.Context) ([]string, error) {
	return faults.Value(s.base.Check(ctx))(s.fault)
}

func (s *faultyStore) Close() error { return s.base.Close() }

func (s *faultyStore) Backup(context.Context, string, bool) (storage.Backup, error) {
	return storage.Backup{}, s.fault.Next()
}

func (s *faultyStore) Restore(context.Context, string, outbox.Hold) (storage.Restored, error) {
	return storage.Restored{}, s.fault.Next()
}

func (s *faultyStore) Vacuum(context.Context) (storage.Vacuumed, error) {
	return storage.Vacuumed{}, s.fault.Next()
}

func (s *faultyStore) Watch() storage.Watch { return faultyWatch{s.fault} }

// faultyWatch reports a change each second.
type faultyWatch struct{ fault *faults.Fault }

func (w faultyWatch) Close() error { return nil }

func (w faultyWatch) Next(ctx context.Context, _ bool) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(time.Second):
		return w.fault.Next()
	}
}
