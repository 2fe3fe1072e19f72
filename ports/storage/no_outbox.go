package storage

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// ErrNoOutbox is returned by every write to a [NoOutbox]. Its code is Unsupported.
var ErrNoOutbox error = &domain.Error{
	Code: domain.Unsupported, Text: "the store has no outbox", Remedy: "keep prompts in a store that has one, such as SQLite or PostgreSQL",
}

// NoOutbox is the [Outbox] of a store that keeps no prompts. Embed it, and implement the other four methods of [Store].
// Its reads find nothing, and its writes return [ErrNoOutbox]. The inbox is fully functional on such a store. Creating
// an outbox service on it succeeds, but accepting a prompt fails.
type NoOutbox struct{}

// Capabilities returns the zero value. Override it if your store has any optional capabilities.
func (NoOutbox) Capabilities() Capabilities { return Capabilities{} }

// ViewOutbox runs fn on an empty outbox.
func (NoOutbox) ViewOutbox(_ context.Context, fn func(OutboxReader) error) error {
	return fn(emptyOutbox{})
}

// UpdateLane returns [ErrNoOutbox] without calling its function.
func (NoOutbox) UpdateLane(context.Context, outbox.Lane, func(LaneWriter) error) error {
	return ErrNoOutbox
}

// Hold returns [ErrNoOutbox].
func (NoOutbox) Hold(context.Context, string, outbox.Hold) error { return ErrNoOutbox }

// Release returns [ErrNoOutbox].
func (NoOutbox) Release(context.Context, string) error { return ErrNoOutbox }

// Clean returns [ErrNoOutbox].
func (NoOutbox) Clean(context.Context, string, time.Time) (int, error) { return 0, ErrNoOutbox }

// Renew returns [ErrNoOutbox].
func (NoOutbox) Renew(context.Context, LaneLease, time.Time) (bool, error) { return false, ErrNoOutbox }

// ClaimHook returns [ErrNoOutbox].
func (NoOutbox) ClaimHook(context.Context, DeliveredRecord, string, time.Time) (DeliveredRecord, bool, error) {
	return DeliveredRecord{}, false, ErrNoOutbox
}

// SettleHook returns [ErrNoOutbox].
func (NoOutbox) SettleHook(context.Context, string, string, bool, time.Time, string) error {
	return ErrNoOutbox
}

// Forget returns [ErrNoOutbox].
func (NoOutbox) Forget(context.Context, time.Time, int) (int, error) { return 0, ErrNoOutbox }

// Count returns [ErrNoOutbox].
func (NoOutbox) Count(context.Context, map[string]int64, map[string]int64) error { return ErrNoOutbox }

// HookRoutes returns no routes.
func (NoOutbox) HookRoutes(context.Context) (outbox.HookRoutes, error) { return nil, nil }

// UpdateHookRoutes returns [ErrNoOutbox] without calling its function.
func (NoOutbox) UpdateHookRoutes(context.Context, func(outbox.HookRoutes) outbox.HookRoutes) error {
	return ErrNoOutbox
}

// emptyOutbox is an [OutboxReader] that finds nothing.
type emptyOutbox struct{}

func (emptyOutbox) DueLanes(_, _ time.Time, _ func(DueLane) bool) error { return nil }
func (emptyOutbox) Leases() ([]LaneLease, error)                        { return nil, nil }
func (emptyOutbox) Entries(EntryQuery) ([]outbox.Entry, error)          { return nil, nil }
func (emptyOutbox) Holds() ([]WorkspaceHold, error)                     { return nil, nil }
func (emptyOutbox) FailedHooks(int) ([]outbox.FailedHook, error)        { return nil, nil }
func (emptyOutbox) Forgettable(time.Time) (bool, error)                 { return false, nil }
func (emptyOutbox) Figures() (map[string]int64, error)                  { return map[string]int64{}, nil }

func (emptyOutbox) DueLanesOf(_ func(string) bool, _, _ time.Time, _ func(DueLane) bool) error {
	return nil
}

func (emptyOutbox) DueHooks(_ WorkspaceFilter, _, _ time.Time, _ int) ([]DeliveredRecord, error) {
	return nil, nil
}

func (emptyOutbox) Dedupe(outbox.Lane, string) (outbox.Dedupe, bool, error) {
	return outbox.Dedupe{}, false, nil
}
