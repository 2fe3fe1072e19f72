package postgres

import (
	"context"

	"github.com/tundish-go/tundish/adapters/internal/hookroutes"
	"github.com/tundish-go/tundish/domain/outbox"
)

// HookRoutes implements [storage.OutboxHookRoutes].
func (s *Store) HookRoutes(ctx context.Context) (outbox.HookRoutes, error) {
	return hookroutes.Read(ctx, s)
}

// UpdateHookRoutes implements [storage.OutboxHookRoutes].
func (s *Store) UpdateHookRoutes(ctx context.Context, change func(outbox.HookRoutes) outbox.HookRoutes) error {
	return hookroutes.Update(ctx, s, change)
}
