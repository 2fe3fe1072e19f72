package postgres_test

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// The server crashes again and again while many write. What was answered is there once, and
// what was reported as not stored is not there.
// Rules: PG-3.3
func TestServerCrashesKeepExactlyTheConfirmedWrites(t *testing.T) {
	short.Skip(t)
	crashes := 2
	if os.Getenv("TUNDISH_LONG") != "" {
		crashes = 10
	}
	server := pgtest.Start(t, pgtest.Settings{Pooled: true})
	var outcomes sync.Map // of each payload
	var stop atomic.Bool
	var stored atomic.Int64
	var writers sync.WaitGroup
	for i, address := range []string{server.Address("s"), server.Pooled("s"), server.Address("s"), server.Pooled("s")} {
		store, err := open(address)
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		writers.Go(func() {
			for n := 0; !stop.Load(); n++ {
				payload := fmt.Sprintf(`"%d %d"`, i, n)
				err := store.Update(t.Context(), func(w storage.Writer) error {
					_, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte(payload)})
					return err
				})
				outcomes.Store(payload, outcome{err})
				if err != nil {
					<-time.After(5 * time.Millisecond) // let the server start
					continue
				}
				stored.Add(1)
			}
		})
	}
	for range crashes {
		for before := stored.Load(); stored.Load() < before+50; {
			<-time.After(time.Millisecond)
		}
		if err := server.Crash(); err != nil {
			t.Fatal(err)
		}
	}
	stop.Store(true)
	writers.Wait()
	checkOutcomes(t, server, &outcomes)
}

type outcome struct{ err error }

func checkOutcomes(t *testing.T, server *pgtest.Server, outcomes *sync.Map) {
	t.Helper()
	store, err := open(server.Address("s"))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	found := map[string]int{}
	err = store.View(t.Context(), func(r storage.Reader) error {
		return r.Scan(storage.Scan{Queue: "q"}, func(item inbox.Item) (bool, error) {
			found[string(item.Payload)]++
			return true, nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	failed, unknown := 0, 0
	outcomes.Range(func(payload, value any) bool {
		err, n := value.(outcome).err, found[payload.(string)]
		switch {
		case errors.Is(err, storage.ErrUnknown):
			unknown++
		case err == nil && n != 1, err != nil && n != 0:
			t.Errorf("%s is there %d times after the error %v", payload, n, err)
		case err != nil:
			failed++
			if code := domain.CodeOf(err); code != domain.IO && code != domain.Busy {
				t.Errorf("code %d: %v", code, err)
			}
		}
		return true
	})
	t.Logf("%d items, %d failed, %d unknown", len(found), failed, unknown)
}
