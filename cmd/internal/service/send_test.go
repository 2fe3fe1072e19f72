package service_test

import (
	"context"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

type snapshotCounter struct {
	storage.Store
	snapshots int
}

func (s *snapshotCounter) View(ctx context.Context, fn func(storage.Reader) error) error {
	s.snapshots++
	return s.Store.View(ctx, fn)
}

func TestMoreUnknownRecipientsTakeNoMoreSnapshots(t *testing.T) {
	cost := func(names ...string) int {
		store := &snapshotCounter{Store: memory.New().Open()}
		s := servicetest.Open(t, store, ports.SystemClock())
		if _, err := s.LikelyRecipients(t.Context(), names); err != nil {
			t.Fatal(err)
		}
		sent, err := s.Send(t.Context(), app.Send{From: "ann", To: strings.Join(names, ","), Text: "Hello."})
		if err != nil || !sent[len(names)-1].IsStray {
			t.Fatal(sent, err)
		}
		return store.snapshots
	}
	if few, many := cost("a", "b"), cost("a", "b", "c", "d", "e"); many != few {
		t.Errorf("two names took %d snapshots, and five took %d", few, many)
	}
}
