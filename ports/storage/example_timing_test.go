package storage_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	prompts "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// timed reports how long each transaction of a store takes. The inbox needs only its first three methods.
type timed struct {
	storage.Store
	report func(method string, took time.Duration)
}

func (s timed) since(began time.Time, method string) { s.report(method, time.Since(began)) }

func (s timed) View(ctx context.Context, fn func(storage.Reader) error) error {
	defer s.since(time.Now(), "View")
	return s.Store.View(ctx, fn)
}

func (s timed) Update(ctx context.Context, fn func(storage.Writer) error) error {
	defer s.since(time.Now(), "Update")
	return s.Store.Update(ctx, fn)
}

func (s timed) Check(ctx context.Context) ([]string, error) {
	defer s.since(time.Now(), "Check")
	return s.Store.Check(ctx)
}

func (s timed) ViewOutbox(ctx context.Context, fn func(storage.OutboxReader) error) error {
	defer s.since(time.Now(), "ViewOutbox")
	return s.Store.ViewOutbox(ctx, fn)
}

func (s timed) UpdateLane(ctx context.Context, lane prompts.Lane, fn func(storage.LaneWriter) error) error {
	defer s.since(time.Now(), "UpdateLane")
	return s.Store.UpdateLane(ctx, lane, fn)
}

// Each of the remaining methods is a small transaction of the outbox.

func (s timed) Hold(ctx context.Context, workspace string, hold prompts.Hold) error {
	defer s.since(time.Now(), "Hold")
	return s.Store.Hold(ctx, workspace, hold)
}

func (s timed) Release(ctx context.Context, workspace string) error {
	defer s.since(time.Now(), "Release")
	return s.Store.Release(ctx, workspace)
}

func (s timed) Clean(ctx context.Context, workspace string, now time.Time) (int, error) {
	defer s.since(time.Now(), "Clean")
	return s.Store.Clean(ctx, workspace, now)
}

func (s timed) Renew(ctx context.Context, lease storage.LaneLease, until time.Time) (bool, error) {
	defer s.since(time.Now(), "Renew")
	return s.Store.Renew(ctx, lease, until)
}

func (s timed) ClaimHook(ctx context.Context, seen storage.DeliveredRecord, owner string, until time.Time) (storage.DeliveredRecord, bool, error) {
	defer s.since(time.Now(), "ClaimHook")
	return s.Store.ClaimHook(ctx, seen, owner, until)
}

func (s timed) SettleHook(ctx context.Context, entryID, owner string, done bool, again time.Time, failure string) error {
	defer s.since(time.Now(), "SettleHook")
	return s.Store.SettleHook(ctx, entryID, owner, done, again, failure)
}

func (s timed) Forget(ctx context.Context, before time.Time, limit int) (int, error) {
	defer s.since(time.Now(), "Forget")
	return s.Store.Forget(ctx, before, limit)
}

func (s timed) Count(ctx context.Context, add, marks map[string]int64) error {
	defer s.since(time.Now(), "Count")
	return s.Store.Count(ctx, add, marks)
}

func (s timed) HookRoutes(ctx context.Context) (prompts.HookRoutes, error) {
	defer s.since(time.Now(), "HookRoutes")
	return s.Store.HookRoutes(ctx)
}

func (s timed) UpdateHookRoutes(ctx context.Context, change func(prompts.HookRoutes) prompts.HookRoutes) error {
	defer s.since(time.Now(), "UpdateHookRoutes")
	return s.Store.UpdateHookRoutes(ctx, change)
}

// This wrapper times each transaction of the inbox and the outbox. Any other store can take the place of the one in
// memory. It does not see the functions in [storage.Capabilities], such as a backup or a worker's poll of LastSeq.
func Example_timing() {
	ctx := context.Background()
	store := timed{memory.New().Open(), func(method string, _ time.Duration) { fmt.Println("timed", method) }}
	defer store.Close()

	chosen, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()})
	if err != nil {
		log.Fatal(err)
	}
	in := &tundish.Inbox{Inbox: chosen}
	if _, err := in.Publish(ctx, tundish.Message{Queue: "orders", Payload: []byte("1")}); err != nil {
		log.Fatal(err)
	}

	out, err := in.Outbox(outbox.Options{})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := out.Accept(ctx, "web", "ses_1", "ann", "chat-17", "run the tests again", nil); err != nil {
		log.Fatal(err)
	}

	// Output:
	// timed Update
	// timed UpdateLane
}
