package txn

import (
	"context"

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

	base storage.Store
}

// NewStore finds the optional ports of base. It does not use the store yet.
func NewStore(base storage.Store) *Store {
	s := &Store{Store: private.StoreOf(base), IsWrapped: private.Wraps(base), base: base}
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
	return s.base.View(ctx, func(r storage.Reader) error { return fn(newReader(r, s.Caller)) })
}

// Update is that of [storage.Store].
func (s *Store) Update(ctx context.Context, fn func(Writer) error) error {
	var unwrapped storage.StateWriter
	return s.base.Update(private.WithStates(ctx, &unwrapped), func(w storage.Writer) error {
		return fn(newWriter(w, statesOr(w, nil), unwrapped, s.Caller))
	})
}

// UpdateWithStates is Update for a publish, which must respect the remembered limits of other owners
// even if a user's wrapper hides the states (RET-5).
func (s *Store) UpdateWithStates(ctx context.Context, fn func(Writer) error) error {
	var unwrapped storage.StateWriter
	return s.base.Update(private.WithStates(ctx, &unwrapped), func(w storage.Writer) error {
		return fn(newWriter(w, statesOr(w, unwrapped), unwrapped, s.Caller))
	})
}

// DropRequests is that of [private.Store]. It does nothing if the store keeps no requests.
func (s *Store) DropRequests(ctx context.Context) error {
	if s.Store.DropRequests == nil {
		return nil
	}
	return s.Store.DropRequests(ctx)
}

// Check is that of [storage.Store].
func (s *Store) Check(ctx context.Context) ([]string, error) { return s.base.Check(ctx) }

// Maintenance returns code Unsupported if the store lacks the port.
func (s *Store) Maintenance() (storage.Maintenance, error) {
	return requirePort[storage.Maintenance](s.base, "the store has no file", "use a store on SQLite")
}

// Archive returns code Unsupported if the store lacks the port.
func (s *Store) Archive() (storage.Archive, error) {
	return requirePort[storage.Archive](s.base, "the store can neither be exported nor imported", "")
}

// requirePort returns v as a Port, or an error with code Unsupported.
func requirePort[Port any](v any, text, remedy string) (port Port, err error) {
	port, ok := v.(Port)
	if !ok {
		err = &domain.Error{Code: domain.Unsupported, Text: text, Remedy: remedy}
	}
	return port, err
}
