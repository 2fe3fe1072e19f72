package postgres_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// A worker changes a prompt while `doctor --restored` runs. The prompt must stay one that may
// have been sent.
// Rules: PG-8.1
func TestAfterRestoreWaitsForLanes(t *testing.T) {
	p := direct(t).(place)
	store, other := p.Open(t).(*postgres.Store), p.Open(t).(*postgres.Store)
	defer store.Close()
	defer other.Close()
	lane := outbox.Lane{Workspace: "w", Session: "s"}
	entry := outbox.Entry{
		ID: "ob_1", WorkspaceID: "w", SessionID: "s", UserID: "u", Text: "text", AcceptedAt: time.UnixMilli(1000), Status: outbox.StatusPending,
	}
	if err := store.UpdateLane(t.Context(), lane, func(w storage.LaneWriter) error { return w.Insert(entry) }); err != nil {
		t.Fatal(err)
	}
	restored := make(chan error, 1)
	err := store.UpdateLane(t.Context(), lane, func(w storage.LaneWriter) error {
		go func() {
			_, err := other.AfterRestore(t.Context(), outbox.Hold{Reason: "restored", Since: time.UnixMilli(2000)})
			restored <- err
		}()
		const waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND application_name = $1"
		for p.server.Query(t, waiting, p.schema) != "1" {
			select {
			case err := <-restored:
				t.Errorf("it did not wait: %v", err)
				restored <- err
				return nil
			case <-time.After(time.Millisecond):
			}
		}
		return w.Put(entry)
	})
	if err != nil {
		t.Error(err)
	}
	if err := <-restored; err != nil {
		t.Error(err)
	}
	err = store.UpdateLane(t.Context(), lane, func(w storage.LaneWriter) error {
		now, _, err := w.Entry(entry.ID)
		if _, held, _ := w.WorkspaceHold(); !now.Unknown || !held {
			t.Errorf("unknown is %t, and held %t", now.Unknown, held)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// An expression or an older database has put a NUL into an error, which PostgreSQL refuses.
// Rules: PG-7.1
func TestErrorTextsWithNULCanBeStored(t *testing.T) {
	store := direct(t).Open(t)
	defer store.Close()
	sub := inbox.Subscription{Name: "s", LastError: "a\x00b\xff"}
	sub.Rules.Queue = "q"
	err := store.Update(t.Context(), func(w storage.Writer) error {
		if err := w.PutSubscription(sub); err != nil {
			return err
		}
		if err := w.PutProgress(sub); err != nil {
			return err
		}
		return w.PutBinding(inbox.Binding{Subscription: "s", Subscriber: "v", LastError: sub.LastError})
	})
	if err != nil {
		t.Fatal(err)
	}
	err = store.View(t.Context(), func(r storage.Reader) error {
		bound, _, err := r.Bound("s", "v")
		if bound.Subscription.LastError != "ab" || bound.Binding.LastError != "ab" {
			t.Errorf("read %q and %q", bound.Subscription.LastError, bound.Binding.LastError)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
