package session

import (
	"context"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// lockedStore is a store whose write lock another process holds until free is closed.
type lockedStore struct {
	storage.Store
	awaited chan struct{} // gets a value when a writer begins to wait
	free    chan struct{}
}

func (s lockedStore) Update(ctx context.Context, do func(storage.Writer) error) error {
	select {
	case s.awaited <- struct{}{}:
	default:
	}
	select {
	case <-s.free:
		return s.Store.Update(ctx, do)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Rules: SES-8.13
func TestWaitingForTheDatabaseLeavesTheFolderUnlocked(t *testing.T) {
	d := newDesk(t)
	store := lockedStore{memory.New().Open(), make(chan struct{}, 3), make(chan struct{})}
	in, err := app.NewInternal(app.Options{
		Store: store, Clock: d.clock, Expressions: jq.New(), Payloads: payload.New(),
		Retention: func(string) inbox.Retention { return inbox.DefaultRetention() },
	})
	d.must(err)
	w := d.start("claude-code", d.clone("app", "me/app", "main"))
	w.hook.Inbox = func(_ context.Context, do func(*app.Internal) error) error { return do(in) }
	d.write(d.Database, "it exists")
	registered := make(chan error)
	go func() {
		_, err := d.Identify(t.Context(), &w.hook)
		registered <- err
	}()

	for range 3 { // a glance, a short try, and the wait
		<-store.awaited
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := d.Records.WithLock(ctx, func(context.Context) error { return nil }); err != nil {
		t.Errorf("another hook fails: %v", err)
	}
	close(store.free)
	d.must(<-registered)
}
