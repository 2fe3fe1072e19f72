package postgres_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/porttest"
	"github.com/tundish-go/tundish/ports/storage"
)

func distant(tb testing.TB) porttest.Place {
	p, _ := afar(tb, true, 15*time.Millisecond)
	return p
}

func afar(tb testing.TB, pooled bool, trip time.Duration) (place, *pgtest.Distant) {
	link := pgtest.Shared(tb).Distant(tb, pooled, trip)
	return fresh(tb, func(_ *pgtest.Server, schema string) string {
		return "postgres://" + pgtest.User + "@" + link.Host + "/postgres?sslmode=disable&schema=" + schema
	}, nil), link
}

// A rollback goes with the next opening. If none follows, it is sent alone.
// Rules: PG-6.4, PG-9.1
func TestRollbackToADistantServerGoesWithTheNextBegin(t *testing.T) {
	for _, pooled := range []bool{false, true} {
		p, link := afar(t, pooled, 200*time.Millisecond)
		store := p.Open(t)
		defer store.Close()
		const rounds = 10
		for i := range rounds {
			err := store.Update(t.Context(), func(w storage.Writer) error {
				_, _ = w.Insert(inbox.Item{Queue: "q", Payload: []byte("0"), CreatedAt: 1})
				_, err := w.Queues() // sends the item
				return errors.Join(err, errors.ErrUnsupported)
			})
			if next := insert(t, store); !errors.Is(err, errors.ErrUnsupported) || next != nil || int(count(t, store)) != i+1 {
				t.Fatalf("round %d: %v, then %v, and %d items", i, err, next, count(t, store))
			}
		}
		if n := link.Rollbacks.Load(); n > rounds {
			t.Errorf("%d of %d rollbacks took a round trip", n, 2*rounds)
		}
		for len(p.Left(t)) > 0 { // until it is rolled back, or the server ends the connection
			<-time.After(10 * time.Millisecond)
		}
		before := link.Trips.Load()
		if _, err := store.(*postgres.Store).Commits(t.Context()); err != nil || link.Trips.Load() != before+1 {
			t.Error("the last transaction was left to the server")
		}
	}
}

// What comes ahead from a distant server is what the reference store answers, also after changes.
// Rules: PG-6.3
func TestDistantReadAheadMatchesTheReferenceStore(t *testing.T) {
	story := func(p porttest.Place) (seen string) {
		store := p.Open(t)
		defer store.Close()
		fill(t, store, "s", 12, 0, 3)
		look := func(r storage.Reader) error {
			seen += fmt.Sprintln(r.BoundBy("w")) + fmt.Sprintln(r.BoundBy("role"))
			for _, name := range []string{"s", "new"} {
				seen += fmt.Sprintln(r.Subscription(name)) + fmt.Sprintln(r.Bindings(name)) + fmt.Sprintln(r.Claimed(name, 1, 9))
			}
			return r.Scan(storage.Scan{Queue: "s", After: 2}, func(i inbox.Item) (bool, error) { seen += fmt.Sprintln(i.ID); return true, nil })
		}
		change := func(w storage.Writer) error {
			return errors.Join(look(w), w.PutSubscription(inbox.Subscription{Name: "new", Rules: inbox.DefaultRules("s")}),
				w.PutBinding(inbox.Binding{Subscription: "new", Subscriber: "role", Position: 5}), look(w))
		}
		for range 2 {
			if err := errors.Join(store.View(t.Context(), look), store.Update(t.Context(), change)); err != nil {
				t.Fatal(err)
			}
		}
		return seen
	}
	if got, want := story(distant(t)), story(inMemory(t)); got != want {
		t.Errorf("the server says\n%s\nwant\n%s", got, want)
	}
}
