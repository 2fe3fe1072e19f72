//go:build unix

package postgres_test

import (
	"errors"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: SRV-3.1
func TestPublishAfterTheServerHasHungUpIsKnownNotToBeStored(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{})
	b := newBusy(t, server.Address("s"), app.Options{})
	if _, err := b.Overview(t.Context()); err != nil { // a read leaves the response to its rollback unread
		t.Fatal(err)
	}
	server.Stop()
	if _, err := b.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1")}); err == nil || errors.Is(err, storage.ErrUnknown) {
		t.Errorf("got %v", err)
	}
}
