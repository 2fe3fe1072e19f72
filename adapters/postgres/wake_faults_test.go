package postgres_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

func (p place) sessions(t *testing.T, condition string) string {
	return p.server.Query(t, "SELECT count(*) FROM pg_stat_activity WHERE "+condition)
}

const listenerLocks = "SELECT count(*) FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE classid = 1953853029 AND application_name = $1"

// wakesSoon publishes until the waiter is woken. A hint may be lost, for example on a connection to a server that is gone.
func wakesSoon(t *testing.T, publisher client, w *storage.Waiter) {
	t.Helper()
	eventually(t, "a publish wakes the waiter", func() bool {
		_, _ = publisher.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
		return len(w.Wakeups()) > 0 && <-w.Wakeups() == storage.Added
	})
}

// The role owns no table, and may have one connection for each process.
// Rules: PG-11.3
func TestWakeupsNeedNoFurtherConnectionOrRight(t *testing.T) {
	p := direct(t).(place)
	newPublisher(t, p.address)
	member := p.asMember(t)
	p.server.Query(t, "ALTER ROLE member_"+p.schema+" CONNECTION LIMIT 5")
	publisher := newClient(t, member.address)
	var workers []client
	for range 4 {
		workers = append(workers, newClient(t, member.address))
	}

	for range 5 {
		var waiters []*storage.Waiter
		for _, c := range workers {
			waiters = append(waiters, c.await(t.Context(), t, "q", ""))
		}
		publisher.publish(t)
		for _, w := range waiters {
			expectWakeup(t, w, storage.Added)
		}
	}
	if open := p.sessions(t, "usename = 'member_"+p.schema+"'"); open != "5" {
		t.Errorf("five processes have %s connections", open)
	}
}

// Rules: PG-11.3
func TestHintsAndRegistrationsOpenNoSecondConnection(t *testing.T) {
	p := direct(t).(place)
	newPublisher(t, p.address)
	c := newClient(t, p.address+"_one")
	for n := range 100 {
		c.store.Capabilities().Await(t.Context(), storage.NewWaiter("q", fmt.Sprint(n)))
		if _, err := c.Publish(t.Context(), app.Message{Queue: fmt.Sprint("q", n), Payload: []byte("1")}); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "all waiters are registered", func() bool { return p.waiterRows(t) == 100 })
	if open := p.sessions(t, "application_name = '"+p.schema+"_one'"); open != "1" {
		t.Errorf("one goroutine has %s connections", open)
	}
}

// Rules: PG-11.3, PG-9.1
func TestNothingListensBehindAPooler(t *testing.T) {
	p := pooled(t).(place)
	ids := newClient(t, p.address).consume(t, succeed)
	eventually(t, "the schema exists", func() bool { return p.Exists(t) })
	publisher := newClient(t, p.address)
	for range 3 {
		publisher.publish(t)
		nextJob(t, ids)
	}
	if rows, locks := p.waiterRows(t), p.server.Query(t, listenerLocks, p.schema); rows != 0 || locks != "0" {
		t.Errorf("%d waiters are registered, and %s connections listen", rows, locks)
	}

	// Hints do pass through the pooler.
	wakesSoon(t, publisher, newClient(t, p.server.Address(p.schema)).await(t.Context(), t, "q", ""))
}

// Rules: PG-11.2, PG-11.4
func TestPollingServesJobsWhenWakeupsFail(t *testing.T) {
	const replaceWake = `CREATE OR REPLACE FUNCTION @.tundish_wake(_path text, _self integer, _topics text[], _why text, _count bigint, _woken text[])
RETURNS integer LANGUAGE plpgsql AS $$ BEGIN %s; RETURN 1; END $$`
	for name, fault := range map[string]string{
		"all notifications are dropped": fmt.Sprintf(replaceWake, "DELETE FROM @.tundish_waiter"),
		"a hint fails":                  fmt.Sprintf(replaceWake, "RAISE 'no'"),
		"a hint ends its connection":    fmt.Sprintf(replaceWake, "PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(1)"),
		"the role lacks the table":      "REVOKE ALL ON @.tundish_waiter FROM member_@",
		"the role lacks the functions":  "REVOKE ALL ON FUNCTION @.tundish_wake, @.tundish_await FROM PUBLIC",
	} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			p.prepare(t)
			member := p.asMember(t)
			p.runScript(t, fault)
			ids, publisher := newClient(t, member.address).consume(t, succeed), newClient(t, member.address)
			for range 4 {
				if id := publisher.publish(t); nextJob(t, ids) != id {
					t.Fatalf("another job than %d has started", id)
				}
			}
			if err := publisher.store.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

// Rules: PG-11.2
func TestPollingFindsWhatNoHintAnnounces(t *testing.T) {
	p := direct(t).(place)
	var fails atomic.Bool
	fails.Store(true)
	ids := newClient(t, p.address).consume(t, func(app.Delivery) error {
		if fails.Swap(false) {
			return app.Park(errors.New("no"))
		}
		return nil
	})
	operator := newClient(t, p.address)
	id := operator.publish(t)
	nextJob(t, ids)

	eventually(t, "the job is unparked", func() bool {
		_, err := operator.Unpark(t.Context(), app.Unpark{Items: []int64{id}, Subscription: "work"})
		return err == nil
	})
	nextJob(t, ids)

	for _, paused := range []bool{true, false} {
		if err := operator.SetPaused(t.Context(), "work", paused); err != nil {
			t.Fatal(err)
		}
		if paused {
			operator.publish(t)
		}
	}
	nextJob(t, ids)

	// Both subscriptions get this message, whichever consumer's turn releases it.
	otherIDs := newClient(t, p.address).consumeAs(t, "other", succeed)
	nextJob(t, otherIDs)
	nextJob(t, otherIDs)
	p.server.Query(t, "INSERT INTO "+p.schema+".scheduled VALUES (1, 'q', 1000, 1000, false, 0, '', NULL, '2')")
	if first, second := nextJob(t, ids), nextJob(t, otherIDs); first != second {
		t.Errorf("the subscriptions got the items %d and %d", first, second)
	}
}

// Rules: PG-11.3, PG-16.3
func TestPrepareGrantsWhatWakeupsNeed(t *testing.T) {
	p := direct(t).(place)
	p.prepare(t)
	member := p.asMember(t)
	p.runScript(t, "REVOKE ALL ON @.tundish_waiter FROM member_@; REVOKE ALL ON FUNCTION @.tundish_wake, @.tundish_await FROM PUBLIC")
	if server, err := newClient(t, member.address).store.Inspect(t.Context()); err != nil || server.Usable {
		t.Errorf("doctor sees no missing right: %v", err)
	}
	p.prepare(t)
	wakesSoon(t, newClient(t, member.address), newClient(t, member.address).await(t.Context(), t, "q", ""))
}

// Rules: PG-11.4, PG-3.6
func TestWakeupsDoNotWaitForAnAbsentStandby(t *testing.T) {
	short.Skip(t)
	p := ownServer(t)
	publisher := newPublisher(t, p.address)
	publisher.publish(t)
	p.publishInOpenTransaction(t, publisher)
	requireStandby(t, p.server)

	w := newClient(t, p.address).await(t.Context(), t, "q", "")
	p.publishInOpenTransaction(t, publisher)
	expectWakeup(t, w, storage.Expected)
	if waiting := p.sessions(t, "wait_event = 'SyncRep'"); waiting != "0" {
		t.Errorf("%s sessions wait for the standby", waiting)
	}
}

// Rules: PG-11.3
func TestWaiterIsWokenAfterACrash(t *testing.T) {
	short.Skip(t)
	p := ownServer(t)
	publisher, worker := newPublisher(t, p.address), newClient(t, p.address)
	publisher.publish(t)
	w := worker.await(t.Context(), t, "q", "")
	if err := p.server.Crash(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a poll has connected, and the waiter is registered again", func() bool {
		_, _ = worker.store.Commits(t.Context())
		return p.waiterRows(t) == 1
	})

	// Nothing but its hints makes this publisher connect again.
	eventually(t, "a publish in a transaction wakes the waiter", func() bool {
		tx := p.publishInOpenTransaction(t, publisher)
		_ = tx.Conn().Close(t.Context())
		return len(w.Wakeups()) > 0 && <-w.Wakeups() == storage.Expected
	})
}

// Rules: PG-11.3
func TestWaiterIsWokenAfterAFailover(t *testing.T) {
	short.Skip(t)
	primary, standby := startPair(t, false)
	address := addressOfBoth(t, primary, standby)
	publisher, worker := newPublisher(t, address), newClient(t, address)
	w := worker.await(t.Context(), t, "q", "")
	catchUp(t, primary, standby)
	primary.Stop()
	eventually(t, "a poll has reached the standby", func() bool { _, err := worker.store.Commits(t.Context()); return err == nil })

	standby.Query(t, "SELECT pg_promote()")
	eventually(t, "the waiter is registered again", func() bool {
		_, _ = worker.store.Commits(t.Context())
		return place{server: standby, schema: "s"}.waiterRows(t) == 1
	})
	wakesSoon(t, publisher, w)
}

// Other calls avoid the listener, so only registrations can reveal that a proxy has lost its session.
// Rules: PG-11.7
func TestRegistrationsUseTheListener(t *testing.T) {
	p := direct(t).(place)
	newPublisher(t, p.address)
	c := newClient(t, p.address+"_two")
	err := c.store.View(t.Context(), func(storage.Reader) error { _, err := c.store.Commits(t.Context()); return err })
	if err != nil {
		t.Fatal(err)
	}
	c.await(t.Context(), t, "q", "first")
	c.await(t.Context(), t, "q", "second")
	if n := p.server.Query(t, listenerLocks+" AND query LIKE '%second%'", p.schema+"_two"); n != "1" {
		t.Error("the listener has not carried the second registration")
	}
}

// dialSocket connects to the server's Unix socket until the end of the test.
func dialSocket(ctx context.Context, folder string) (net.Conn, error) {
	server, err := new(net.Dialer).DialContext(ctx, "unix", filepath.Join(folder, ".s.PGSQL.5432"))
	if err == nil {
		context.AfterFunc(ctx, func() { _ = server.Close() })
	}
	return server, err
}

// relayedAddress returns the address of the place through a port that [listen] has opened.
func (p place) relayedAddress(relay string) string {
	_, rest, _ := strings.Cut(relay, "//")
	host, _, _ := strings.Cut(rest[strings.Index(rest, "@")+1:], "/")
	return fmt.Sprintf("postgres://%s@%s/postgres?schema=%s&application_name=relayed_%[3]s", pgtest.User, host, p.schema)
}

// Each call interrupts the read that waits for notifications, which must leave the TLS session intact.
// Rules: PG-11.3
func TestListenerKeepsItsConnectionWithTLS(t *testing.T) {
	p := direct(t).(place)
	config, folder := &tls.Config{Certificates: []tls.Certificate{*certificate(t, time.Hour)}}, socketFolder(t, p.server)
	var connections atomic.Int32
	relay := listen(t, func(conn net.Conn) {
		connections.Add(1)
		server, err := dialSocket(t.Context(), folder)
		if _, readErr := io.ReadFull(conn, make([]byte, 8)); err != nil || readErr != nil {
			return
		}
		_, _ = conn.Write([]byte("S"))
		encrypted := tls.Server(conn, config)
		go func() { _, _ = io.Copy(encrypted, server) }()
		_, _ = io.Copy(server, encrypted)
	})

	publisher, worker := newPublisher(t, p.address), newClient(t, p.relayedAddress(relay)+"&sslmode=verify-full")
	for range 5 {
		w := worker.await(t.Context(), t, "q", "")
		for range 20 {
			if _, err := worker.store.Commits(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		publisher.publish(t)
		expectWakeup(t, w, storage.Added)
	}
	if n := connections.Load(); n != 1 {
		t.Errorf("the worker has connected %d times", n)
	}
}

// stallingReader stops for good after a number of bytes. To the server, that is the same as a suspended client.
type stallingReader struct {
	io.Reader
	bytesLeft *atomic.Int64
	testEnded <-chan struct{}
}

func (r stallingReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if r.bytesLeft.Add(-int64(n)) < 0 {
		<-r.testEnded
		return 0, io.EOF
	}
	return n, err
}

// Rules: PG-11.6
func TestSuspendedListenerHoldsBackNoNotifications(t *testing.T) {
	short.Skip(t)
	p := ownServer(t)
	large := app.Message{Queue: "large", Payload: []byte(`"` + strings.Repeat("x", 900<<10) + `"`)}
	publisher := newPublisher(t, p.address)
	item, err := publisher.Publish(t.Context(), large)
	if err != nil {
		t.Fatal(err)
	}

	const partOfTheTransfer = 100 << 10
	for name, suspend := range map[string]func(t *testing.T, c client, sent, received *atomic.Int64){
		"while idle": func(_ *testing.T, _ client, _, received *atomic.Int64) { received.Store(0) },
		"during a large answer": func(t *testing.T, c client, _, received *atomic.Int64) {
			received.Store(partOfTheTransfer)
			go func() { _, _ = c.store.Capabilities().ReadContents(t.Context(), []int64{item.ID}) }()
			eventually(t, "the server waits to write", func() bool { return p.sessions(t, "wait_event = 'ClientWrite'") == "1" })
		},
		"during a large request": func(t *testing.T, c client, sent, _ *atomic.Int64) {
			sent.Store(partOfTheTransfer)
			go func() { _, _ = c.Publish(t.Context(), large) }()
			eventually(t, "the request is cut off", func() bool { return sent.Load() < 0 })
		},
	} {
		t.Run(name, func(t *testing.T) {
			var sent, received atomic.Int64
			c := newClient(t, p.relayedAddress(stallingRelay(t, p, &sent, &received))+"&sslmode=disable")
			for range 2 { // so that the next publish is optimistic
				if _, err := c.Publish(t.Context(), app.Message{Queue: large.Queue, Payload: []byte("1")}); err != nil {
					t.Fatal(err)
				}
			}
			c.await(t.Context(), t, "q", "a")
			suspend(t, c, &sent, &received)

			for range 300 {
				publisher.publish(t)
			}
			p.server.Query(t, "SELECT count(pg_notify('application', n || repeat('x', 7000))) FROM generate_series(1, 1000) AS n")
			eventually(t, "the server's queue of notifications is empty", func() bool {
				return p.server.Query(t, "SELECT pg_notification_queue_usage() = 0") == "true"
			})
		})
	}
}

// stallingRelay returns the address of a relay to the place. It stalls once the bytes left in either direction are used up.
func stallingRelay(t *testing.T, p place, sent, received *atomic.Int64) string {
	sent.Store(math.MaxInt64)
	received.Store(math.MaxInt64)
	folder := socketFolder(t, p.server)
	return listen(t, func(conn net.Conn) {
		context.AfterFunc(t.Context(), func() { _ = conn.Close() })
		if server, err := dialSocket(t.Context(), folder); err == nil {
			go func() { _, _ = io.Copy(conn, stallingReader{server, received, t.Context().Done()}) }()
			_, _ = io.Copy(server, stallingReader{conn, sent, t.Context().Done()})
		}
	})
}

// Rules: PG-11.7
func TestWakeupsPassOverNoOldRowsBesideASnapshot(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	publisher := newPublisher(t, q.address)
	newLockQueue(t, q.place).exec("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
	q.exec(`INSERT INTO tundish_waiter SELECT 'q', (date_part('epoch', now()) - 60) * 1000000 - n, 'a', 1, 1 FROM generate_series(1, 50000) AS n;
DELETE FROM tundish_waiter`)

	wake := fmt.Sprintf("SELECT tundish_wake('%s', 0, '{q}', 'a', 1, '{}')", q.schema)
	q.exec("BEGIN; " + wake)
	const pagesSoFar = "SELECT pg_stat_get_xact_blocks_fetched('tundish_waiter'::regclass)"
	before := q.value(pagesSoFar)
	q.exec(wake)
	q.expect(pagesSoFar, before)
	q.exec("COMMIT")

	wakesSoon(t, publisher, newClient(t, q.address).await(t.Context(), t, "q", "a"))
}

// Rules: PG-11.7
func TestWaiterRenewsItsRowAndOthersExpire(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	t.Parallel()
	newPublisher(t, q.address)
	newClient(t, q.address).await(t.Context(), t, "q", "a")
	since := q.value("SELECT since FROM tundish_waiter")
	eventually(t, "the row is renewed", func() bool { return q.value("SELECT max(since) FROM tundish_waiter") != since })
	q.expect("SELECT count(*) FROM tundish_waiter", 1)

	q.exec("INSERT INTO tundish_waiter VALUES ('forgotten', 1, '', 1, 1)")
	q.exec(fmt.Sprintf("SELECT tundish_await('%s', 2, 'other', '', 2) FROM generate_series(1, 2000)", q.schema))
	q.expect("SELECT string_agg(topic, ' ' ORDER BY topic) FROM tundish_waiter", "other q")
}
