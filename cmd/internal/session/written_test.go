package session

import (
	"context"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// fillableStore fails at each commit while it is full.
type fillableStore struct {
	storage.Store
	full bool
}

func (s *fillableStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.Store.Update(ctx, func(tx storage.Writer) error {
		if err := fn(tx); err != nil || !s.full {
			return err
		}
		return &domain.Error{Code: domain.Full, Text: "the disk is full"}
	})
}

// Rules: WAKE-2.9
func TestAWaiterWritesMailOnceThoughCommitsFail(t *testing.T) {
	for _, later := range []string{"", "second letter"} {
		n, store := newNight(t), &fillableStore{Store: memory.New().Open()}
		var err error
		n.inbox, err = app.NewInternal(app.Options{Store: store, Clock: n.clock, Expressions: jq.New(), Payloads: payload.New()})
		n.must(err)
		n.must(n.inbox.OpenMailbox(t.Context(), "fixer"))
		n.publish("mail:fixer", "first letter")
		waiter := n.waiter(t.TempDir())

		store.full = true
		for try := range 5 {
			if _, err := waiter.ProbeInbox(t.Context(), n.inbox, try == 0); domain.CodeOf(err) != domain.Full {
				t.Fatalf("on a full disk, the waiter has returned %v", err)
			}
		}
		store.full = false
		wantWrites := 1
		if later != "" {
			n.publish("mail:fixer", later)
			wantWrites++
		}
		step, err := waiter.ProbeInbox(t.Context(), n.inbox, false)
		n.must(err)
		n.must(waiter.Close())

		output := strings.Join(n.texts, "")
		if step != app.Done || len(n.texts) != wantWrites || !strings.Contains(output, "first letter") || !strings.Contains(output, later) {
			t.Errorf("the step is %v, and the waiter has written %q", step, n.texts)
		}
	}
}
