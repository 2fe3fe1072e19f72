package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// The server has chosen the items, so the store must find them again. Otherwise each would lose an attempt.
// Rules: PG-3.1, PG-3.2, PG-6.10
func TestOptimisticTurnOutlivesALostCommit(t *testing.T) {
	for _, loss := range []pgtest.Loss{pgtest.Answer, pgtest.Request, pgtest.Late} {
		p := direct(t).(place)
		proxy := p.server.Proxy(t)
		s := newService(t, p, proxy.Address(p.schema), inbox.Retention{}, "")
		other := &service{Inbox: newClient(t, p.address).Inbox, t: t}
		proxy.Lose(loss)
		other.publishBatch(9)
		s.awaitAcks()
		if loss == pgtest.Late {
			proxy.Deliver()
		}
		var seen []string
		for len(s.seen) > 0 {
			d := <-s.seen
			seen = append(seen, fmt.Sprintf("%02d/%d/%s", d.ID, d.Attempt, d.Payload))
		}
		slices.Sort(seen)
		const want = "01/1/1 02/1/1 03/1/1 04/1/1 05/1/1 06/1/1 07/1/1 08/1/1 09/1/1 10/1/1"
		if got, leases := strings.Join(seen, " "), p.server.Query(t, "SELECT count(*) FROM "+p.schema+".lease"); got != want || leases != "0" {
			t.Errorf("loss %d: the handlers got %s, and %s leases are left", loss, got, leases)
		}
	}
}

// Rules: PG-3.1, PG-6.6
func TestOptimisticBatchFindsItsIDsAfterALostAnswer(t *testing.T) {
	p := direct(t).(place)
	proxy := p.server.Proxy(t)
	b := newBusy(t, proxy.Address(p.schema), app.Options{})
	p.server.Query(t, "INSERT INTO "+p.schema+".scheduled VALUES (1, 'q', 1000, 0, false, 0, '', NULL, '2')") // it becomes item 81
	proxy.Lose(pgtest.Answer)
	done := (&service{Inbox: b.Inbox, t: t}).publishBatch(3)
	if want := []app.Published{{ID: 82}, {ID: 83}, {ID: 84}}; !slices.Equal(done, want) || count(t, b.store) != 84 {
		t.Errorf("got %v, of %d items", done, count(t, b.store))
	}
}

// The trigger removes the batch's last item just when the store asks whether its commit has happened.
// Rules: PG-3.1, PG-6.6
func TestPlainBatchGetsNoWrongIDsIfAnItemIsGoneAfterALostAnswer(t *testing.T) {
	p := direct(t).(place)
	proxy := p.server.Proxy(t)
	b := newBusy(t, proxy.Address(p.schema), app.Options{})
	_, err := connectTo(t, p).Exec(t.Context(), `
CREATE FUNCTION remove_last() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS 'BEGIN DELETE FROM item WHERE id = 83; RETURN NEW; END';
CREATE TRIGGER remove_last BEFORE INSERT ON token FOR EACH ROW WHEN (NEW.lost) EXECUTE FUNCTION remove_last()`)
	if err != nil {
		t.Fatal(err)
	}
	draft, _ := b.Prepare(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	b.publish(app.Message{Dedupe: "warm2"}) // a duplicate; the server has answered lately
	proxy.Lose(pgtest.Answer)
	done, err := b.PublishAll(t.Context(), "q", []app.Draft{draft, draft, draft})
	hasRightIDs := slices.Equal(done, []app.Published{{ID: 81}, {ID: 82}, {ID: 83}})
	if !hasRightIDs && !errors.Is(err, storage.ErrUnknown) {
		t.Errorf("got %v: %v", done, err)
	}
}

// The results cannot be read from the messages' rows, which another process may have released or removed.
// Rules: PG-3.1, PG-6.6
func TestMixedBatchFindsItsResultsAfterALostAnswer(t *testing.T) {
	p := direct(t).(place)
	proxy := p.server.Proxy(t)
	b := newBusy(t, proxy.Address(p.schema), app.Options{})
	var drafts []app.Draft
	for _, m := range []app.Message{{Release: inbox.When{At: 5}}, {Dedupe: "warm2"}, {Dedupe: "new"}, {Dedupe: "new"}, {Release: inbox.When{In: 5}}} {
		m.Queue, m.Payload = "q", []byte("1")
		draft, _ := b.Prepare(t.Context(), m)
		drafts = append(drafts, draft)
	}
	proxy.Lose(pgtest.Answer)
	done, err := b.PublishAll(t.Context(), "q", drafts)
	want := []app.Published{{Scheduled: 1}, {ID: 3, Duplicate: true}, {ID: 81}, {ID: 81, Duplicate: true}, {Scheduled: 2}}
	if err != nil || !slices.Equal(done, want) {
		t.Errorf("got %v, want %v: %v", done, want, err)
	}
}

// Rules: PG-3.5
func TestReceiptsOfEndedProcessesAreDeleted(t *testing.T) {
	p := direct(t).(place)
	receipts := func() string {
		return p.server.Query(t, "SELECT count(*) FROM "+p.schema+".tundish_receipt")
	}
	newBusy(t, p.address, app.Options{})
	newBusy(t, p.address, app.Options{})
	ofTwo := receipts()
	c := newClient(t, p.address) // its clock is the server's, and far past that of the others
	eventually(t, "only one receipt is left", func() bool {
		_, err := c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1"), Dedupe: "the same"})
		return err == nil && receipts() == "1"
	})
	if ofTwo != "2" {
		t.Errorf("two processes had %s receipts", ofTwo)
	}
}

// Rules: PG-6.10
func TestWrapperSeesEachTurn(t *testing.T) {
	p := direct(t).(place)
	wrapper := counting{p.Open(t).(*postgres.Store), new(int)}
	defer wrapper.Close()
	b := newBusy(t, p.address, app.Options{Store: wrapper})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err := b.Consume(ctx, app.Consumer{Subscription: "s", Queue: "q"}, func(_ context.Context, d app.Delivery) error {
		if d.ID == b.last {
			cancel()
		}
		return nil
	})
	if commits := p.server.Query(t, "SELECT commits FROM "+p.schema+".counter"); err != nil || commits != fmt.Sprint(*wrapper.updates) {
		t.Errorf("it saw %d of %s commits: %v", *wrapper.updates, commits, err)
	}
}

// Somebody else changes each of the facts while a job runs.
// Rules: LIB-3.1, PG-6.10
func TestOptimisticTurnSkipsNoRule(t *testing.T) {
	short.Skip(t)
	const second = "EXISTS (SELECT FROM ack WHERE item = 2 AND owner = 'worker')"
	for name, c := range map[string]struct{ change, proof string }{
		"another worker has the job": {"UPDATE lease SET attempts = 2", "attempts = 2 FROM lease WHERE item = 1"},
		"the next item is acked":     {"INSERT INTO ack VALUES ('s', 2, 'other', 1, '')", "NOT " + second},
		"the next item is leased":    {"INSERT INTO lease VALUES ('s', 2, 'other', 1000, 2000, 1, false)", "NOT " + second},
		"the next item has expired":  {"UPDATE item SET expires = 1000 WHERE id = 2", "NOT " + second},
		"the next item is large":     {"UPDATE item SET payload = repeat('1', 100000)::bytea WHERE id = 2", second},
		"there is a filter":          {`UPDATE subscription SET rules = replace(rules, '"select"', '"filter":".id != 2","select"')`, "NOT " + second},
		"a last lease has ended":     {"INSERT INTO lease VALUES ('s', 2, 'other', 1, 2, 10, false)", "parked FROM lease WHERE item = 2"},
		"a clock was wrong":          {"INSERT INTO lease VALUES ('s', 2, 'other', 5000, 6000, 1, false)", second},
		"a count is unreported":      {"UPDATE binding SET dropped = 1", "dropped = 0 FROM binding"},
		"the job was shown":          {"INSERT INTO shown VALUES ('s', 'other', 1), ('t', 'other', 1)", "array_agg(subscription) = '{t}' FROM shown"},
	} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			b, conn := newBusy(t, p.address, app.Options{}), connectTo(t, p)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if _, err := app.InternalOf(b.Inbox).StartWorker(ctx, app.Consumer{Subscription: "s", Queue: "q"}); err != nil {
				t.Fatal(err)
			}

			// A worker that named its queue would take no jobs under a new filter (LIB-2.15).
			err := b.Consume(ctx, app.Consumer{Subscription: "s"}, func(ctx context.Context, d app.Delivery) (err error) {
				switch d.ID {
				case 1:
					_, err = conn.Exec(ctx, c.change)
				case b.last:
					cancel()
				}
				return err
			})
			var holds bool
			if failed := conn.QueryRow(t.Context(), "SELECT "+c.proof).Scan(&holds); err != nil || failed != nil || !holds {
				t.Errorf("%s is %t: %v, %v", c.proof, holds, err, failed)
			}
		})
	}
}

// Otherwise the next job would start with a lease that is nearly over.
// Rules: PG-5.1, PG-6.10
func TestTurnThatWaitsLongForTheLockReadsTheTimeAgain(t *testing.T) {
	short.Skip(t)
	p := direct(t).(place)
	c, conn := newClient(t, p.address), connectTo(t, p)
	c.publish(t)
	c.publish(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var unlocked sync.WaitGroup
	var late bool
	err := c.Consume(ctx, app.Consumer{Subscription: "s", Queue: "q", Lease: 9 * time.Second}, func(ctx context.Context, d app.Delivery) error {
		if unlocked.Wait(); d.ID == 2 {
			defer cancel()
			return conn.QueryRow(ctx, "SELECT granted < current_setting('test.unlocked')::bigint FROM lease WHERE item = 2").Scan(&late)
		}
		_, err := conn.Exec(ctx, "BEGIN; SELECT pg_advisory_xact_lock(1953853028, hashtext(current_schema() || '/inbox'))")
		unlocked.Go(func() {
			_, _ = conn.Exec(context.WithoutCancel(ctx), "SELECT pg_sleep(2.5); SELECT set_config('test.unlocked', floor(extract(epoch FROM clock_timestamp()))::text, false); COMMIT")
		})
		return err
	})
	if err != nil || late {
		t.Errorf("the lease is from before the wait: %t, %v", late, err)
	}
}

// Otherwise an idle worker would take the write lock each time that it looks.
// Rules: PG-6.10
func TestOptimisticTurnPassesOverRemovedItemsAtTheEnd(t *testing.T) {
	p := direct(t).(place)
	b, conn := newBusy(t, p.address, app.Options{}), connectTo(t, p)
	p.server.Query(t, "DELETE FROM "+p.schema+".item WHERE id = 80") // as when it has expired, or was withdrawn
	ctx, cancel := context.WithCancel(t.Context())
	var worker sync.WaitGroup
	defer worker.Wait()
	defer cancel()
	worker.Go(func() {
		if err := b.Consume(ctx, app.Consumer{Subscription: "s", Queue: "q"}, func(context.Context, app.Delivery) error { return nil }); err != nil {
			t.Error(err)
		}
	})
	eventually(t, "the position is at the end", func() (done bool) {
		return conn.QueryRow(ctx, "SELECT scan = 80 FROM subscription").Scan(&done) == nil && done
	})
}

// The worker has judged the jobs with the old filter, and learns of the new one in a usual turn that only
// renews a lease. A count that is not reported yet makes it take such turns.
// Rules: PG-6.10
func TestOptimisticTurnUsesNoResultsOfAnEarlierFilter(t *testing.T) {
	short.Skip(t)
	p := direct(t).(place)
	c, conn := newClient(t, p.address), connectTo(t, p)
	large := `"` + strings.Repeat("x", 60_000) + `"`
	for _, payload := range []string{large, large, large, `"new"`, `"old"`, `"last"`} {
		(&service{Inbox: c.Inbox, t: t}).publish(app.Message{Payload: []byte(payload)})
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var seen []int64
	consumer := app.Consumer{Subscription: "s", Queue: "q", Filter: `.payload != "new"`, Lease: 3 * time.Second}
	if _, err := app.InternalOf(c.Inbox).StartWorker(ctx, consumer); err != nil {
		t.Fatal(err)
	}

	// A worker that named its queue would take no jobs under the new filter (LIB-2.15).
	err := c.Consume(ctx, app.Consumer{Subscription: "s"}, func(ctx context.Context, d app.Delivery) (err error) {
		switch seen = append(seen, d.ID); d.ID {
		case 3:
			const version = "SELECT xmin::text FROM lease WHERE item = 3"
			var granted, latest string
			_, err = conn.Exec(ctx, `UPDATE subscription SET rules = replace(rules, 'new\"', 'old\"')`)
			_ = conn.QueryRow(ctx, version).Scan(&granted)
			eventually(t, "the lease is renewed", func() bool { return conn.QueryRow(ctx, version).Scan(&latest) == nil && latest != granted })
		case 6:
			cancel()
		}
		return err
	})
	if want := []int64{1, 2, 3, 4, 6}; err != nil || !slices.Equal(seen, want) {
		t.Errorf("the handler got %v, want %v: %v", seen, want, err)
	}
}
