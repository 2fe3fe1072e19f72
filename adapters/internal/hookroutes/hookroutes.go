// Package hookroutes implements [storage.OutboxHookRoutes] for our three stores, which keep the routes as JSON in one
// state of their inbox.
package hookroutes

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// stateName is stored in databases and exports, so it must not change.
const stateName = "tundish/outbox/hook-routes"

// Read returns the routes that a store has.
func Read(ctx context.Context, store storage.Store) (routes outbox.HookRoutes, err error) {
	err = store.View(ctx, func(r storage.Reader) error {
		state, err := r.State(stateName)
		if err != nil {
			return err
		}
		routes, err = decode(state)
		return err
	})
	return routes, err
}

// Update replaces the routes of a store with the result of change. The state expires with the last of them.
func Update(ctx context.Context, store storage.Store, change func(outbox.HookRoutes) outbox.HookRoutes) error {
	return store.Update(ctx, func(w storage.Writer) error {
		old, err := w.State(stateName)
		if err != nil {
			return err
		}

		routes, _ := decode(old) // damaged routes are replaced
		routes = change(routes)
		return w.PutState(inbox.State{
			Name:      stateName,
			Version:   old.Version + 1,
			Data:      []byte(domain.JSON(routes)),
			ExpiresAt: slices.Max(slices.Collect(maps.Values(routes))),
		})
	})
}

func decode(state inbox.State) (routes outbox.HookRoutes, err error) {
	if state.Version == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(state.Data, &routes); err != nil {
		return nil, &domain.Error{
			Code: domain.Corrupt, Text: fmt.Sprintf("the state %q is damaged", state.Name), Err: err,
			Remedy: "start a worker that has OnDelivered, which replaces it",
		}
	}
	return routes, nil
}
