package postgres_test

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// still is a clock that stands still. If a second begins during a pull, the pull asks again,
// which is one more round trip.
type still struct{ ports.Clock }

func (still) Now() time.Time { return time.Unix(1000, 0) }

// Each round trip costs as much as the network takes, and the lock is held meanwhile.
// Rules: PG-6.1
func TestOperationsTakeFewRoundTrips(t *testing.T) {
	store := direct(t).Open(t).(*postgres.Store)
	defer store.Close()
	in, err := app.New(app.Options{Store: store, Clock: still{store.Clock()}, Expressions: jq.New(), Payloads: payload.New()})
	if err != nil {
		t.Fatal(err)
	}
	trips := func(what string, most int64, do func() error) {
		t.Helper()
		before := store.Trips()
		if err := do(); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if n := store.Trips() - before; n > most {
			t.Errorf("%s took %d round trips, want at most %d", what, n, most)
		} else {
			t.Logf("%s: %d", what, n)
		}
	}
	publish := func(m app.Message) func() error {
		m.Queue, m.Payload = "q", []byte("1")
		return func() error { _, err := in.Publish(t.Context(), m); return err }
	}
	subscribe := func(name string, rules inbox.Rules) func() error {
		return func() error {
			_, err := in.Subscribe(t.Context(), app.Subscribe{Name: name, Subscriber: "w", Rules: &rules})
			return err
		}
	}
	pull := func() error {
		_, err := in.Pull(t.Context(), app.Pull{Due: true, Subscriber: "w"}, new(bytes.Buffer))
		return err
	}
	trips("the first publish, which makes the schema", 7, publish(app.Message{}))
	trips("a publish", 2, publish(app.Message{}))
	trips("a publish with a dedupe id", 3, publish(app.Message{Dedupe: "d"}))
	trips("a subscription", 5, subscribe("s", inbox.DefaultRules("q")))
	trips("a pull that delivers", 4, pull)
	trips("a pull that finds nothing", 1, pull)
	leased := inbox.DefaultRules("q")
	leased.Share, leased.Consume = inbox.One, inbox.OnAck
	trips("another subscription", 6, subscribe("l", leased))
	trips("a publish", 2, publish(app.Message{}))
	trips("a pull that delivers and leases", 3, pull)
	trips("a pull that finds nothing", 1, pull)
	trips("an ack", 3, func() error {
		_, err := in.Ack(t.Context(), app.Ack{Item: 3, Subscriber: "w", Subscription: "l"})
		return err
	})
	send := func() error { _, err := in.Send(t.Context(), app.Send{From: "v", To: "w", Text: "hello"}); return err }
	ack := func(message int64) func() error {
		return func() error { _, err := in.Ack(t.Context(), app.Ack{Item: message, Subscriber: "w"}); return err }
	}
	trips("the first message", 5, send)
	trips("a pull of a message", 3, pull)
	trips("an ack of it", 4, ack(5))
	trips("a message", 5, send)
	trips("a message", 5, send)
	trips("an ack of a message that no pull has delivered", 6, ack(7))
	trips("a pull that passes over it", 4, pull)
	trips("a pull that finds nothing", 1, pull)
	withRole := func() error {
		_, err := in.Pull(t.Context(), app.Pull{Due: true, Subscriber: "session", Also: []string{"role"}}, new(bytes.Buffer))
		return err
	}
	if _, err := in.Subscribe(t.Context(), app.Subscribe{Name: "r", Subscriber: "role", Rules: new(inbox.DefaultRules("empty"))}); err != nil {
		t.Fatal(err)
	}
	trips("a pull for a session and its role", 2, withRole)
	trips("the same again", 1, withRole)

	// A failure costs no connection.
	for _, change := range []func(storage.Writer) error{
		func(w storage.Writer) error { return w.PutBinding(inbox.Binding{Subscription: "absent"}) },
		func(w storage.Writer) error {
			_ = w.PutBinding(inbox.Binding{Subscription: "absent"})
			_, err := w.Queues()
			return err
		},
	} {
		trips("a change that fails", 2, func() error {
			if err := store.Update(t.Context(), change); err == nil {
				return errors.New("it did not fail")
			}
			return nil
		})
		trips("the next publish", 2, publish(app.Message{}))
	}
}
