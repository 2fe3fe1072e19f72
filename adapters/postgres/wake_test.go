package postgres_test

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func nextWakeup(t *testing.T, w *storage.Waiter) storage.Wakeup {
	t.Helper()
	select {
	case why := <-w.Wakeups():
		return why
	case <-time.After(time.Minute):
		t.Fatalf("the waiter for %q was not woken", w.Topic)
		return 0
	}
}

// expectWakeup passes over Registered, which follows whenever a row had to be inserted again.
func expectWakeup(t *testing.T, w *storage.Waiter, want storage.Wakeup) {
	t.Helper()
	got := nextWakeup(t, w)
	for got == storage.Registered && want != storage.Registered {
		got = nextWakeup(t, w)
	}
	if got != want {
		t.Fatalf("the waiter for %q got the wake-up %c, want %c", w.Topic, got, want)
	}
}

// await returns a waiter that the server knows of.
func (c client) await(ctx context.Context, t *testing.T, topic, group string) *storage.Waiter {
	t.Helper()
	if _, err := c.Overview(ctx); err != nil {
		t.Fatal(err)
	}
	w := storage.NewWaiter(topic, group)
	c.store.Capabilities().Await(ctx, w)
	expectWakeup(t, w, storage.Registered)
	return w
}

// newPublisher returns a client that has created the schema, and has sent its hint for that.
func newPublisher(t *testing.T, address string) client {
	t.Helper()
	first := newClient(t, address)
	first.publish(t)
	if err := first.store.Close(); err != nil {
		t.Fatal(err)
	}
	return newClient(t, address)
}

func (p place) waiterRows(t *testing.T) int {
	n, _ := strconv.Atoi(p.server.Query(t, "SELECT count(*) FROM "+p.schema+".tundish_waiter"))
	return n
}

// Rules: PG-11.2
func TestPublishWakesOneProcessOfEachGroup(t *testing.T) {
	p := direct(t).(place)
	publisher := newPublisher(t, p.address)
	await := func(topic, group string) *storage.Waiter {
		return newClient(t, p.address).await(t.Context(), t, topic, group)
	}
	earlier, later, otherGroup := await("q", "a"), await("q", "a"), await("q", "b")
	watchers := []*storage.Waiter{await(storage.AnyQueue, ""), await(storage.AnyQueue, "")}
	await("other", "c")
	await(storage.OutboxTopic, "")

	publisher.publish(t) // a regular transaction
	for _, w := range append(watchers, later, otherGroup) {
		expectWakeup(t, w, storage.Added)
	}
	if left := p.waiterRows(t); left != 3 {
		t.Errorf("%d processes still wait, want one of the group and those of the other two topics", left)
	}
	publisher.publish(t) // an optimistic one
	expectWakeup(t, earlier, storage.Added)
}

// Rules: PG-11.2
func TestWakeupPassesOverProcessesThatCannotTakeTheItem(t *testing.T) {
	p := direct(t).(place)
	publisher := newPublisher(t, p.address)
	idle := newClient(t, p.address).await(t.Context(), t, "q", "a")

	newClient(t, p.address).await(t.Context(), t, "q", "a").IsFull.Store(true)
	ctx, leave := context.WithCancel(t.Context())
	newClient(t, p.address).await(ctx, t, "q", "a")
	leave()
	dead := newClient(t, p.address+"_dead")
	dead.await(t.Context(), t, "q", "a")
	_ = dead.store.Close()
	eventually(t, "the closed store's session has ended", func() bool {
		return p.server.Query(t, "SELECT count(*) FROM pg_stat_activity WHERE application_name = $1", p.schema+"_dead") == "0"
	})

	publisher.publish(t)
	expectWakeup(t, idle, storage.Added)
}

// Rules: PG-11.2
func TestPublisherServesItsOwnWaiterFirst(t *testing.T) {
	p := direct(t).(place)
	c := newPublisher(t, p.address)
	own := c.await(t.Context(), t, "q", "a")
	newClient(t, p.address).await(t.Context(), t, "q", "a")
	otherGroup := newClient(t, p.address).await(t.Context(), t, "q", "b")

	c.publish(t)
	expectWakeup(t, own, storage.Added)
	expectWakeup(t, otherGroup, storage.Added)
	if left := p.waiterRows(t); left != 2 {
		t.Errorf("%d rows are left, want both of the publisher's group", left)
	}
}

// Rules: PG-11.4
func TestShortLivedPublisherSendsItsHintBeforeItCloses(t *testing.T) {
	p := direct(t).(place)
	newPublisher(t, p.address)
	w := newClient(t, p.address).await(t.Context(), t, "q", "")
	newPublisher(t, p.address)
	if left := p.waiterRows(t); left != 0 {
		t.Error("Close returned before the hint was sent")
	}
	expectWakeup(t, w, storage.Added)
}

// Rules: PG-11.2
func TestAcceptedPromptWakesTheOutboxWaiters(t *testing.T) {
	p := direct(t).(place)
	c := newPublisher(t, p.address)
	w := newClient(t, p.address).await(t.Context(), t, storage.OutboxTopic, "")
	if _, err := c.prompts.Accept(t.Context(), "w", "s", "user", "id", "text", nil); err != nil {
		t.Fatal(err)
	}
	expectWakeup(t, w, storage.Added)
}

// publishInOpenTransaction stores a due message in a transaction that the caller must end.
func (p place) publishInOpenTransaction(t *testing.T, c client) pgx.Tx {
	t.Helper()
	tx, err := newLockQueue(t, p).conn.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	message := func(now int64) inbox.Scheduled {
		return inbox.Scheduled{Queue: "q", At: now, MadeAt: now, Payload: []byte("1")}
	}
	if _, err := c.store.ScheduleIn(t.Context(), tx.QueryRow, message); err != nil {
		t.Fatal(err)
	}
	return tx
}

// Rules: PG-11.4, LIB-4.3
func TestPublishInACallersTransactionHintsOnAnotherConnection(t *testing.T) {
	p := direct(t).(place)
	c := newPublisher(t, p.address)
	w := newClient(t, p.address).await(t.Context(), t, "q", "a")
	tx := p.publishInOpenTransaction(t, c)
	expectWakeup(t, w, storage.Expected)

	var locks int
	const query = "SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND (locktype = 'advisory' OR relation = 'tundish_waiter'::regclass)"
	if err := tx.QueryRow(t.Context(), query).Scan(&locks); err != nil || locks != 0 {
		t.Errorf("the caller's transaction holds %d locks for the hint: %v", locks, err)
	}
}

// consume starts a consumer of the queue q, and returns the ids of its jobs.
func (c client) consume(t *testing.T, handle func(app.Delivery) error) <-chan int64 {
	return c.consumeAs(t, "work", handle)
}

func (c client) consumeAs(t *testing.T, subscription string, handle func(app.Delivery) error) <-chan int64 {
	ids := make(chan int64, 10000)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		err := c.Consume(ctx, app.Consumer{Subscription: subscription, Queue: "q"}, func(_ context.Context, d app.Delivery) error {
			ids <- d.ID
			return handle(d)
		})
		if err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() { stop(); running.Wait() })
	return ids
}

func succeed(app.Delivery) error { return nil }

func nextJob(t *testing.T, ids <-chan int64) int64 {
	t.Helper()
	select {
	case id := <-ids:
		return id
	case <-time.After(time.Minute):
		t.Fatal("no job has started")
		return 0
	}
}

// unpolled is a store whose watch never returns, so only hints make its consumers look.
type unpolled struct{ storage.Store }

func (s unpolled) Capabilities() storage.Capabilities {
	can := s.Store.Capabilities()
	can.OnlyFor = nil
	can.ReportWrites = func(ctx context.Context, _, _ func()) { <-ctx.Done() }
	return can
}

// Rules: PG-11.2, LIB-4.3
func TestHintsAloneServeAConsumer(t *testing.T) {
	p := direct(t).(place)
	c := newClient(t, p.address)
	worker := newClientOf(t, openPatiently(t, p.address), func(s storage.Store) storage.Store { return unpolled{s} })
	ids := worker.consume(t, succeed) // it starts before the schema exists
	eventually(t, "the subscription exists", func() bool { return p.Exists(t) && p.waiterRows(t) == 1 })

	for range 20 {
		if id := c.publish(t); nextJob(t, ids) != id {
			t.Fatalf("another job than %d has started", id)
		}
	}
	eventually(t, "the consumer waits again", func() bool { return p.waiterRows(t) == 1 })
	tx := p.publishInOpenTransaction(t, c)
	if err := tx.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	nextJob(t, ids)
}

// A stall lets the hint go first, so each case is repeated until there is none. Each attempt has a new queue, whose
// hints are not combined yet.
// Rules: PG-11.8
func TestHintLetsTheNextCallGoFirst(t *testing.T) {
	for _, hasConsumer := range []bool{false, true} {
		t.Run(fmt.Sprint("with a consumer: ", hasConsumer), func(t *testing.T) {
			c, attempt := newPublisher(t, direct(t).(place).address), 0
			eventually(t, "no hint comes between a publish and the next call", func() bool {
				attempt++
				queue := fmt.Sprint("q", attempt)
				if hasConsumer {
					c.await(t.Context(), t, queue, "a")
				}
				before := c.store.Hints()
				if _, err := c.Publish(t.Context(), app.Message{Queue: queue, Payload: []byte("1")}); err != nil {
					t.Fatal(err)
				}
				if _, err := c.store.Commits(t.Context()); err != nil {
					t.Fatal(err)
				}
				hasYielded := c.store.Hints() == before
				eventually(t, "the hint is sent", func() bool { return c.store.Hints() > before })
				return hasYielded
			})
		})
	}
}

// The limit grows with the time, so that a slow machine cannot fail the test.
// Rules: PG-11.5
func TestSaturatedPublisherSendsFewHints(t *testing.T) {
	for _, workers := range []int{0, 1, 4} {
		t.Run(fmt.Sprint(workers, " workers"), func(t *testing.T) {
			p := direct(t).(place)
			c := newPublisher(t, p.address)
			for range workers {
				newClient(t, p.address).consume(t, succeed)
			}
			const publishes = 2000
			begun := time.Now()
			for range publishes {
				c.publish(t)
			}
			took, hints := time.Since(begun), c.store.Hints()
			t.Logf("%d hints for %d publishes in %v", hints, publishes, took)
			if limit := publishes/50 + int64(took/(50*time.Millisecond)); hints > limit {
				t.Errorf("%d hints were sent, want at most %d", hints, limit)
			}
		})
	}
}
