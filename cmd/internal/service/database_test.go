package service

import (
	"context"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: PG-16.5
func TestInboxAndOutboxSeeAllPortsOfAServer(t *testing.T) {
	var server struct {
		quietServer
		private.Offer[private.Store]
	}
	server.Offer = private.New(private.Store{
		Self: &server,
		TakeTurn: func(context.Context, private.OptimisticTurn) (private.TurnOutcome, error) {
			return private.TurnOutcome{}, nil
		},
	})
	var ofInbox storage.Store
	s, err := Open(t.Context(), Options{
		Database: "postgres://db/mail",
		Open:     func(context.Context) (Store, error) { return &server, nil },
		Inbox:    func(store storage.Store) (*app.Inbox, error) { ofInbox = store; return new(app.Inbox), nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, store := range map[string]storage.Store{"inbox": ofInbox, "outbox": s.Store()} {
		_, isOnServer := store.(storage.Operated)
		_, isWatched := store.(storage.Watched)
		hasFastPath := private.StoreOf(store).TakeTurn != nil && !private.Wraps(store)
		if !isOnServer || !isWatched || !hasFastPath {
			t.Errorf("the store of the %s: on a server %t, watched %t, fast path %t", name, isOnServer, isWatched, hasFastPath)
		}
	}
}
