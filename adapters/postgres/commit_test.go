package postgres_test

import (
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func insert(t testing.TB, store storage.Store) error {
	return store.Update(t.Context(), func(w storage.Writer) error {
		_, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte("1"), CreatedAt: 1000})
		return err
	})
}

func count(t testing.TB, store storage.Store) (n int64) {
	t.Helper()
	err := store.View(t.Context(), func(r storage.Reader) (err error) {
		n, err = r.Count("q")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// A proxy loses the answer to a commit, the commit itself, or both for a while.
// Rules: PG-3.1, PG-3.2
func TestLostCommitIsResolved(t *testing.T) {
	for name, test := range map[string]struct {
		loss   pgtest.Loss
		stored int64
	}{
		"answer": {pgtest.Answer, 1}, "request": {pgtest.Request, 0}, "late": {pgtest.Late, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := direct(t).(place)
			observer := p.Open(t)
			defer observer.Close()
			if err := observer.Update(t.Context(), func(w storage.Writer) error { _, err := w.NextPull("w", 1); return err }); err != nil {
				t.Fatal(err)
			}
			proxy := p.server.Proxy(t)
			store, err := postgres.Open(proxy.Address(p.schema) + "&pool_max_conns=1")
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			proxy.Lose(test.loss)
			err = insert(t, store)
			if test.loss == pgtest.Late {
				proxy.Deliver()
			}
			if n := count(t, observer); n != test.stored {
				t.Errorf("%d items are stored, want %d", n, test.stored)
			}
			if (err == nil) != (test.stored == 1) || err != nil && domain.CodeOf(err) != domain.IO {
				t.Errorf("Update returned %v", err)
			}
			if err := insert(t, store); err != nil {
				t.Errorf("the next Update: %v", err)
			}
			if n := count(t, observer); n != test.stored+1 {
				t.Errorf("%d items after the next Update, want %d", n, test.stored+1)
			}
		})
	}
}
