package postgres_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// busy is a publisher whose connection has prepared its statements. Its clock is fixed at 1000.
type busy struct {
	*app.Inbox
	t     *testing.T
	store *postgres.Store
	last  int64 // id
}

func newBusy(t *testing.T, address string, o app.Options) *busy {
	store, err := postgres.OpenWithPassword(address, func() string { return "" }) // which goes through Open
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	if o.Store == nil {
		o.Store = store
	}
	o.Clock, o.Expressions, o.Payloads = still{store.Clock()}, jq.New(), payload.New()
	b := &busy{t: t, store: store}
	if b.Inbox, err = app.New(o); err != nil {
		t.Fatal(err)
	}
	for n := range 80 {
		b.publish(app.Message{Dedupe: map[bool]string{true: fmt.Sprint("warm", n)}[n%2 == 0]})
	}
	return b
}

// publish returns the number of round trips.
func (b *busy) publish(m app.Message) (trips int64) {
	b.t.Helper()
	m.Queue, m.Payload, trips = "q", []byte("1"), b.store.Trips()
	done, err := b.Publish(b.t.Context(), m)
	if err != nil {
		b.t.Fatal(err)
	}
	b.last = done.ID
	return b.store.Trips() - trips
}

// fewest leaves out the round trips that renew prepared statements.
func (b *busy) fewest(m func() app.Message) int64 {
	return min(b.publish(m()), b.publish(m()), b.publish(m()))
}

// Rules: PG-6.6, PG-9.1
func TestBusyPublisherNeedsOneRoundTrip(t *testing.T) {
	for _, p := range []place{direct(t).(place), pooled(t).(place)} {
		b := newBusy(t, p.address, app.Options{})
		if n := b.fewest(func() app.Message { return app.Message{} }); n != 1 {
			t.Errorf("%d round trips, want 1", n)
		}
		if n := b.fewest(func() app.Message { return app.Message{Dedupe: fmt.Sprint(b.last)} }); n != 1 {
			t.Errorf("%d round trips with a dedupe id, want 1", n)
		}
	}
}

// Rules: RET-8.1
func TestScheduledPublishRecordsItsLimitsInItsOwnTransaction(t *testing.T) {
	b := newBusy(t, direct(t).(place).address, app.Options{Retention: func(string) inbox.Retention { return inbox.Retention{MaxItems: 20_000} }})
	if n := b.fewest(func() app.Message { return app.Message{Release: inbox.When{In: 60}} }); n != 1 {
		t.Errorf("%d round trips, want 1", n)
	}
}

// Somebody else changes each of the facts between two publishes.
// Rules: PG-6.6
func TestOptimisticPublishSkipsNoRule(t *testing.T) {
	for name, c := range map[string]struct{ change, dedupe, proof string }{
		"due":       {"INSERT INTO scheduled VALUES (1, 'q', 1000, 0, false, 0, '', NULL, '2')", "", "payload = '2' FROM item WHERE id = 81"},
		"delayed":   {"INSERT INTO scheduled VALUES (1, 'q', 9000, 2000, true, 0, '', NULL, '2')", "", "count(*) = 0 FROM scheduled"},
		"expired":   {"UPDATE item SET expires = 1000 WHERE id = 5", "", "count(*) = 80 FROM item"},
		"forgotten": {"DELETE FROM tundish_state", "", "count(*) = 1 FROM tundish_state"},
		"duplicate": {"SELECT FROM item", "warm2", "count(*) = 80 FROM item"},
		"old id":    {"UPDATE dedupe SET at = -1000000 WHERE id = 'warm2'", "new", "count(*) = 40 FROM dedupe"},
		"full":      {"UPDATE queue SET kept = 20000", "", "count(*) = 80 FROM item"},
	} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			b := newBusy(t, p.address, app.Options{Retention: func(string) inbox.Retention { return inbox.Retention{MaxItems: 20_000} }})
			inSchema := func(sql string) {
				p.server.Query(t, "DO $$ BEGIN SET LOCAL search_path = "+p.schema+"; "+sql+"; END $$")
			}
			inSchema("EXECUTE $change$" + c.change + "$change$")
			b.publish(app.Message{Dedupe: c.dedupe})
			inSchema("ASSERT (SELECT " + c.proof + ")")
		})
	}
}

// Rules: PG-6.6, PG-12.4
func TestOptimisticPublishRefusesANewerSchema(t *testing.T) {
	p := direct(t).(place)
	b := newBusy(t, p.address, app.Options{})
	p.server.Query(t, "UPDATE "+p.schema+".tundish SET version = 99, oldest_client = 99")
	if _, err := b.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1")}); domain.CodeOf(err) != domain.Newer {
		t.Errorf("got %v", err)
	}
}

// counting embeds the store, and so has all of its methods.
type counting struct {
	*postgres.Store
	updates *int
}

func (c counting) Update(ctx context.Context, fn func(storage.Writer) error) error {
	*c.updates++
	return c.Store.Update(ctx, fn)
}

// Rules: PG-6.6
func TestWrapperSeesEachPublish(t *testing.T) {
	p := direct(t).(place)
	wrapper := counting{p.Open(t).(*postgres.Store), new(int)}
	defer wrapper.Close()
	if b := newBusy(t, p.address, app.Options{Store: wrapper}); int64(*wrapper.updates) != b.last {
		t.Errorf("it saw %d of %d", *wrapper.updates, b.last)
	}
}

// The server has chosen the id, so the store must find it again. A commit that is lost is repeated.
// Rules: PG-3.1, PG-3.2, PG-6.6
func TestOptimisticPublishOutlivesALostCommit(t *testing.T) {
	for _, loss := range []pgtest.Loss{pgtest.Answer, pgtest.Request, pgtest.Late} {
		p := direct(t).(place)
		proxy := p.server.Proxy(t)
		b := newBusy(t, proxy.Address(p.schema), app.Options{})
		proxy.Lose(loss)
		if b.publish(app.Message{}); loss == pgtest.Late {
			proxy.Deliver()
		}
		if n := count(t, b.store); b.last != 81 || n != 81 {
			t.Errorf("loss %d: the id is %d, of %d items", loss, b.last, n)
		}
	}
}

// Its commit is sent already while it waits for the lock.
// Rules: PG-3.2, PG-6.6
func TestOptimisticPublishEndsWithItsContext(t *testing.T) {
	for _, deadline := range []bool{false, true} {
		p := direct(t).(place)
		b, holder := newBusy(t, p.address, app.Options{}), p.Open(t)
		err := holder.Update(t.Context(), func(storage.Writer) error {
			ctx, cancel := context.WithTimeout(t.Context(), map[bool]time.Duration{false: time.Hour, true: 200 * time.Millisecond}[deadline])
			defer cancel()
			defer time.AfterFunc(300*time.Millisecond, cancel).Stop()
			_, err := b.Publish(ctx, app.Message{Queue: "q", Payload: []byte("1")})
			return err
		})
		if b.publish(app.Message{}); domain.CodeOf(err) != domain.Deadline || b.last != 81 {
			t.Errorf("the next id is %d after the error %v", b.last, err)
		}
		_ = holder.Close()
	}
}

// Rules: LIB-11.2, PG-6.6
func TestMembersPublishWithAKeyOvertakesInOneRoundTrip(t *testing.T) {
	p := direct(t).(place)
	p.subscribeWorker(t)
	p.server.Query(t, "INSERT INTO "+p.schema+".scheduled VALUES (1, 'q', 9000, 1000, true, 0, '', 'k', '2')")
	member := newBusy(t, p.asMember(t).address, app.Options{})
	if n := member.fewest(func() app.Message { return app.Message{Key: new("k")} }); n != 1 {
		t.Errorf("%d round trips, want 1", n)
	}
	if job, err := member.JobByKey(t.Context(), "q", "k"); err != nil || job.ID != member.last {
		t.Errorf("got job %d, want %d: %v", job.ID, member.last, err)
	}
}

// Rules: RET-3.1, PG-6.6
func TestOptimisticPublishStopsOnlyAtLeasesOfSubscriptionsThatAreRead(t *testing.T) {
	for change, want := range map[string]int{
		"SELECT FROM binding":             83,
		"DELETE FROM binding":             80,
		"UPDATE binding SET next_at = -1": 80,
	} {
		p := direct(t).(place)
		p.subscribeWorker(t)
		b := newBusy(t, p.address, app.Options{Retention: func(string) inbox.Retention { return inbox.Retention{MaxItems: 80} }})
		const retryWaits = "UPDATE subscription SET scan = 80; INSERT INTO lease VALUES ('s', 1, '', 1000, 2000, 1, false); "
		if _, err := connectTo(t, p).Exec(t.Context(), retryWaits+change); err != nil {
			t.Fatal(err)
		}
		b.fewest(func() app.Message { return app.Message{} })
		if got := count(t, b.store); int(got) != want {
			t.Errorf("after %s, the queue has %d items, want %d", change, got, want)
		}
	}
}
