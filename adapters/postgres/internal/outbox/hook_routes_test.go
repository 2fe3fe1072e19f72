//go:build unix

package outbox_test

import (
	"context"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: OUT-7.11
func TestBothStoresKeepAHookForTheWorkerThatHasIt(t *testing.T) {
	file := must(sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "t.db"), sqlite.Options{}))
	defer file.Close()
	deliver := func(context.Context, string, string, outbox.Entry) error { return nil }

	for _, store := range []storage.Outbox{file, open(t, pgtest.Shared(t).Address(newSchema()))} {
		var metered []string
		wrapper := struct{ storage.Outbox }{store}
		service := must(outbox.New(outbox.Options{Store: wrapper, OnDelivered: func(_ context.Context, e outbox.Entry) error {
			metered = append(metered, e.Text)
			return nil
		}}))
		must(service.RunOnce(t.Context(), deliver))

		plain := must(outbox.New(outbox.Options{Store: store}))
		must(plain.Accept(t.Context(), "w", "s", "", "", "text", nil))
		round := must(plain.RunOnce(t.Context(), deliver))
		must(plain.RunOnce(t.Context(), deliver)) // it finds the hook due

		must(service.RunOnce(t.Context(), deliver))
		if round.Delivered != 1 || !slices.Equal(metered, []string{"text"}) {
			t.Errorf("%T: the worker without a hook has done %+v, and the hook got %q", store, round, metered)
		}
	}
}
