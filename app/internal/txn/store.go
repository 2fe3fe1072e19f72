package txn

import (
	"cmp"
	"context"
	"log/slog"
	"sync"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/advice"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// Store is a store whose transactions are complete.
type Store struct {
	private.Store                 // for a wrapped store, without the functions that bypass Update
	Outbox        storage.Outbox  // nil if the store has none
	Watched       storage.Watched // nil if the store can only be polled
	IsOnServer    bool
	IsWrapped     bool          // see [private.Wraps]
	Caller        advice.Caller // see [Reader]

	base           storage.Store
	log            *slog.Logger // nil for the default
	warnedOfStates sync.Once
}

// NewStore finds the optional ports of base. It does not use the store yet. log may be nil.
func NewStore(base storage.Store, log *slog.Logger) *Store {
	s := &Store{Store: private.StoreOf(base), IsWrapped: private.Wraps(base), base: base, log: log}
	s.Outbox, _ = base.(storage.Outbox)
	s.Watched, _ = base.(storage.Watched)
	_, s.IsOnServer = base.(storage.Operated)
	if s.IsWrapped {
		s.Publish, s.TakeTurn, s.Poll = nil, nil, nil
	}
	return s
}

// View is that of [storage.Store].
func (s *Store) View(ctx context.Context, fn func(Reader) error) error {
	var inner private.Inner
	return s.base.View(private.WithInner(ctx, &inner), func(r storage.Reader) error {
		return fn(newReader(r, inner.Store, s.Caller))
	})
}

// Update is that of [storage.Store].
func (s *Store) Update(ctx context.Context, fn func(Writer) error) error {
	return s.update(ctx, false, fn)
}

// UpdateWithStates is Update for a publish, which must respect the remembered limits of other owners
// even if a user's wrapper hides the states (RET-5).
func (s *Store) UpdateWithStates(ctx context.Context, fn func(Writer) error) error {
	return s.update(ctx, true, fn)
}

func (s *Store) update(ctx context.Context, usesHiddenStates bool, fn func(Writer) error) error {
	var inner private.Inner
	var hasDroppedState bool
	err := s.base.Update(private.WithInner(ctx, &inner), func(w storage.Writer) error {
		var fallback storage.StateWriter = noStates{&hasDroppedState}
		if usesHiddenStates && inner.States != nil {
			fallback = inner.States
		}
		return fn(newWriter(w, statesOr(w, fallback), inner.States, s.Caller))
	})

	if err == nil && hasDroppedState {
		s.warnedOfStates.Do(func() { cmp.Or(s.log, slog.Default()).WarnContext(ctx, noStatesWarning) })
	}
	return err
}

const noStatesWarning = "tundish: the store keeps no states, so the errors of failed jobs and the retention limits of " +
	"other publishers may be lost; " + statesRemedy

// unwrap returns the one of our stores that is or lies behind the user's store, or nil if there is none.
func (s *Store) unwrap(ctx context.Context) (store storage.Store, err error) {
	var inner private.Inner
	err = s.base.View(private.WithInner(ctx, &inner), func(storage.Reader) error {
		store = inner.Store
		return nil
	})
	return store, err
}

// DropRequests is that of [private.Store], also behind a wrapper. It does nothing if the store keeps no requests.
func (s *Store) DropRequests(ctx context.Context) error {
	if s.Store.DropRequests != nil {
		return s.Store.DropRequests(ctx)
	}
	inner, err := s.unwrap(ctx)
	if drop := private.StoreOf(inner).DropRequests; err == nil && drop != nil {
		return drop(ctx)
	}
	return err
}

// EraseDeleted vacuums the store, so that deleted data cannot be read in its file. It does so even if a
// wrapper hides [storage.Maintenance], and does nothing if the store has no file (CARE-4).
func (s *Store) EraseDeleted(ctx context.Context) error {
	maintenance, hasFile := s.base.(storage.Maintenance)
	if !hasFile {
		inner, err := s.unwrap(ctx)
		if maintenance, hasFile = inner.(storage.Maintenance); err != nil || !hasFile {
			return err
		}
	}
	_, err := maintenance.Vacuum(ctx)
	return err
}

// Base returns the store that was given to [NewStore].
func (s *Store) Base() storage.Store { return s.base }

// Check is that of [storage.Store].
func (s *Store) Check(ctx context.Context) ([]string, error) { return s.base.Check(ctx) }

// Maintenance returns code Unsupported if the store lacks the port.
func (s *Store) Maintenance() (storage.Maintenance, error) {
	if s.IsOnServer {
		return requirePort[storage.Maintenance](s.base, "the store has no file", "use a store on SQLite")
	}
	return requirePort[storage.Maintenance](s.base, "the store does not implement storage.Maintenance",
		"use a store on SQLite, and let any wrapper embed its type or forward that port")
}

// Archive returns code Unsupported if the store lacks the port.
func (s *Store) Archive() (storage.Archive, error) {
	return requirePort[storage.Archive](s.base, "the store can neither be exported nor imported",
		"implement storage.Archive, or let your wrapper forward it")
}

// requirePort returns v as a Port, or an error with code Unsupported.
func requirePort[Port any](v any, text, remedy string) (port Port, err error) {
	port, ok := v.(Port)
	if !ok {
		err = &domain.Error{Code: domain.Unsupported, Text: text, Remedy: remedy}
	}
	return port, err
}
