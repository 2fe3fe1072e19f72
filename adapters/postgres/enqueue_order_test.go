package postgres_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The backlog of another process is ahead of the caller's jobs, and no worker runs.
// Rules: LIB-18.3
func TestOneCallersJobsKeepTheirOrderAcrossBothCalls(t *testing.T) {
	p := pooled(t).(place)
	c := newEnqueuer(t, p.address)
	leaveWaiting(t, c, "0", 700)
	want := "1 2" + strings.Repeat(" 0", 700)
	p.whileLocked(t, func() {
		for n := 3; n <= 2002; n++ {
			c.enqueue(t, strconv.Itoa(n))
			want += " " + strconv.Itoa(n)
		}
	})

	if err := c.Enqueue(t.Context(), app.Message{Queue: "q", Payload: []byte("2003"), Dedupe: "last"}); err != nil {
		t.Fatal(err)
	}
	p.hasPayloads(t, "item", want+" 2003")
}

// Rules: LIB-18.3
func TestMessageOfATransactionKeepsItsPlaceAmongEnqueuedOnes(t *testing.T) {
	p := direct(t).(place)
	c, ctx := newEnqueuer(t, p.address), t.Context()
	inTransaction := must(c.Prepare(ctx, app.Message{Queue: "q", Payload: []byte("4")}))
	conn := connectTo(t, p)
	must(c.store.ScheduleIn(ctx, conn.QueryRow, must(c.Prepare(ctx, app.Message{Queue: "other", Payload: []byte("0")})).Scheduled)) // the first takes the lock
	p.whileLocked(t, func() {
		c.enqueue(t, "3")
		must(c.store.ScheduleIn(t.Context(), conn.QueryRow, inTransaction.Scheduled))
		c.enqueue(t, "5")
	})
	app.InternalOf(c.Inbox).FinishEnqueues()
	p.hasPayloads(t, "item", "1 2 3 4 5")
}

// commitsAfterRead is a transaction in which something happens after the first scheduled message has been read.
type commitsAfterRead struct {
	storage.Writer
	commit func()
}

func (w commitsAfterRead) Scheduled(query storage.ScheduleQuery, yield func(inbox.Scheduled) (bool, error)) error {
	return w.Writer.Scheduled(query, func(s inbox.Scheduled) (bool, error) {
		w.commit()
		return yield(s)
	})
}

type commitsAfterReadStore struct {
	onlyWrapped
	commit func()
}

func (s commitsAfterReadStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.onlyWrapped.Update(ctx, func(w storage.Writer) error { return fn(commitsAfterRead{w, s.commit}) })
}

// A transaction has stored the messages 3 and 5, around somebody else's 4, and commits while they are being numbered.
// Rules: LIB-18.3, LIB-4.4
func TestMessagesThatAreCommittedDuringAReleaseKeepTheirOrder(t *testing.T) {
	p, ctx := direct(t).(place), t.Context()
	c, tx := newEnqueuer(t, p.address), must(connectTo(t, p).Begin(ctx))
	storeInTx := func(payload string) {
		must(c.store.ScheduleIn(ctx, tx.QueryRow, must(c.Prepare(ctx, app.Message{Queue: "q", Payload: []byte(payload)})).Scheduled))
	}
	storeInTx("3")
	leaveWaiting(t, c, "4", 1)
	storeInTx("5")

	commit := sync.OnceFunc(func() {
		if err := tx.Commit(ctx); err != nil {
			t.Error(err)
		}
	})
	other := newClientOf(t, openPatiently(t, p.address), func(s storage.Store) storage.Store {
		return commitsAfterReadStore{onlyWrapped{s.(*postgres.Store)}, commit}
	})
	other.publish(t)
	other.publish(t)
	p.hasPayloads(t, "item", "1 2 4 1 3 5 1")
}

// Rules: LIB-18.1, LIB-18.3
func TestConcurrentCallersEachKeepTheirOrder(t *testing.T) {
	const callers, calls = 8, 60
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for n := range calls {
				m := app.Message{Queue: "q", Payload: fmt.Appendf(nil, "[%d,%d]", caller, n)}
				var err error
				if rand.N(8) == 0 {
					_, err = c.Publish(t.Context(), m)
				} else {
					err = c.Enqueue(t.Context(), m)
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	app.InternalOf(c.Inbox).FinishEnqueues()

	var next [callers]int
	for _, item := range strings.Fields(p.payloads(t, "item"))[2:] {
		var caller, n int
		if _, err := fmt.Sscanf(item, "[%d,%d]", &caller, &n); err != nil || n != next[caller] {
			t.Fatalf("got the item %s after %v", item, next)
		}
		next[caller]++
	}
	if slices.Min(next[:]) != calls {
		t.Errorf("the callers have %v items", next)
	}
}
