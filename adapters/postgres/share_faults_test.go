package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// ownServer returns a place on a server that the test may configure.
func ownServer(t *testing.T, config ...string) place {
	server := pgtest.Start(t, pgtest.Settings{Config: append(config, "wal_level=replica", "max_wal_senders=4")})
	return place{server: server, schema: "s", address: server.Address("s")}
}

// Rules: PG-3.1, PG-6.17
func TestEachCallerOfASharedCommitFindsItsOwnIDAfterALostAnswer(t *testing.T) {
	testLostAnswers(t, direct(t).(place))
}

func testLostAnswers(t *testing.T, p place) {
	q := newLockQueue(t, p)
	proxy := q.server.Proxy(t)
	address := proxy.Address(q.schema)
	replicas := []client{q.replica(address), q.replica(address), q.replica(address)}
	q.onInsert(keyByCommit)
	q.lock()
	var calls []*queued
	for i, dedupe := range []string{"", "", "id"} {
		proxy.Lose(pgtest.Answer)
		calls = append(calls, q.join(t.Context(), replicas[i], fmt.Sprint(i), dedupe))
	}
	q.unlock()
	q.expectStored(calls...)
	q.expect(commits, 1)
}

// The request stays in the table after its caller has given up, or after its statement has ended.
// Rules: PG-3.2, PG-6.17, PG-6.20
func TestAbandonedRequestIsNeverCarriedOut(t *testing.T) {
	short.Skip(t)
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	ctx, cancel := context.WithCancel(t.Context())
	q.lock()
	holder, cancelled := q.join(t.Context(), a, "holder", ""), q.join(ctx, b, "cancelled", "")
	cancel()
	<-cancelled.done
	q.unlock()
	q.expectStored(holder)
	b.publish(t)
	q.expectRefused(cancelled)

	for _, interrupt := range []string{"pg_cancel_backend", "pg_terminate_backend"} {
		b := q.replica(q.address)
		q.exec("DELETE FROM token WHERE lost")
		q.lock()
		holder, repeated := q.join(t.Context(), a, "before "+interrupt, ""), q.join(t.Context(), b, interrupt, "")
		q.exec("SELECT " + interrupt + "((SELECT pid" + waiters + " ORDER BY waitstart DESC LIMIT 1))")
		eventually(t, "the token has decided", func() bool { return q.value("SELECT count(*) FROM token WHERE lost") != "0" })
		q.unlock()
		q.expectStored(holder, repeated)
	}
	q.expect("SELECT count(*) FROM tundish_request", 2)
	if _, err := a.Purge(t.Context(), app.Purge{Queue: "q"}); err != nil {
		t.Fatal(err)
	}
	q.expect("SELECT count(*) FROM tundish_request", 0)
}

// The error is one that proves a failure if it comes before the request is left.
// Rules: PG-3.1, PG-6.17
func TestErrorAfterARequestWasServedDoesNotRepeatIt(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	q.exec(`CREATE FUNCTION deny() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END';
CREATE TRIGGER deny BEFORE DELETE ON tundish_request FOR EACH ROW WHEN (OLD.served) EXECUTE FUNCTION deny()`)
	q.lock()
	holder, served := q.join(t.Context(), a, "holder", ""), q.join(t.Context(), b, "served", "")
	q.unlock()
	q.expectStored(holder, served)
	q.expect("SELECT count(*) FROM tundish_request WHERE served", 1)
}

// Rules: PG-6.17
func TestTimeoutWhileARequestIsServedAwaitsThatCommit(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	q.onInsert(keyByCommit + `; IF NEW.payload = '"slow"' THEN PERFORM pg_sleep(5.2); END IF`) // past the wait for the lock
	q.lock()
	holder, served := q.join(t.Context(), a, "holder", ""), q.join(t.Context(), b, "slow", "")
	q.unlock()
	q.expectStored(holder, served)
	q.expect(commits, 1)
	q.expect(askedTokens, false)
}

// serverWithAdverseDefaults neither syncs nor warns, and is serializable. Each transaction of the procedure must override that.
func serverWithAdverseDefaults(t *testing.T, config ...string) place {
	return ownServer(t, append(config, "synchronous_commit=off", "client_min_messages=error", "default_transaction_isolation=serializable")...)
}

// Rules: PG-3.4, PG-6.17
func TestSharedCommitWithoutItsStandby(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	testMissingStandby(t, serverWithAdverseDefaults(t))
}

func testMissingStandby(t *testing.T, p place) {
	q := newLockQueue(t, p)
	a, b, c := q.replica(q.address), q.replica(q.address), q.replica(q.address)
	const waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
	requireStandby(t, q.server)
	q.lock()
	holder, served := q.join(t.Context(), a, "holder", ""), q.join(t.Context(), b, "served", "")
	q.unlock()
	eventually(t, "the commit waits", func() bool { return q.value("SELECT count(*)"+waiting) == "1" })
	q.expect("SELECT count(*) FROM item", 6)

	q.exec("SELECT pg_cancel_backend(pid)" + waiting)
	eventually(t, "both wait again", func() bool {
		if holder.hasEnded() || served.hasEnded() {
			t.Fatal("a publish has returned without the standby")
		}
		return q.value("SELECT count(*)"+waiting) == "2"
	})
	q.expect("SELECT count(*) FROM item", 8)
	q.expect("SELECT count(*)"+waiting+" AND query LIKE 'CALL%'", 1)
	configure(t, q.server, "synchronous_standby_names", "")
	q.expectStored(holder, served)

	requireStandby(t, q.server)
	q.lock()
	late := q.join(t.Context(), c, "late", "")
	if q.expectRefused(late); domain.CodeOf(late.err) != domain.Busy || errors.Is(late.err, storage.ErrUnknown) {
		t.Errorf("a publish that never got the lock: %v", late.err)
	}
	q.expect("SELECT count(*) FROM tundish_request", 0)
}

// Rules: PG-6.17
func TestRequestEndsAtItsDeadline(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	q.lock()
	holder := q.join(t.Context(), a, "holder", "")
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	late := q.join(ctx, b, "late", "")
	<-late.done
	q.unlock()
	q.expectStored(holder)
	if q.expectRefused(late); domain.CodeOf(late.err) != domain.Deadline {
		t.Errorf("got %v", late.err)
	}
}

// pausedWriter passes nothing on while its mutex is locked.
type pausedWriter struct {
	io.Writer
	pause *sync.Mutex
}

func (w pausedWriter) Write(data []byte) (int, error) {
	w.pause.Lock()
	defer w.pause.Unlock()
	return w.Writer.Write(data)
}

// Neither the caller that commits nor one that it serves gets to read its answer.
// Rules: PG-4.1, PG-6.17
func TestFrozenCallersOfASharedCommitHoldUpNobody(t *testing.T) {
	testFrozenCallers(t, direct(t).(place))
}

func testFrozenCallers(t *testing.T, p place) {
	q := newLockQueue(t, p)
	var frozen sync.Mutex
	socket := filepath.Join(socketFolder(t, q.server), ".s.PGSQL.5432")
	freezing := func() client {
		address := listen(t, func(client net.Conn) {
			if server, err := net.Dial("unix", socket); err == nil {
				go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
				_, _ = io.Copy(pausedWriter{client, &frozen}, server)
			}
		})
		return q.replica(address + "&dbname=postgres&user=" + pgtest.User + "&schema=" + q.schema)
	}
	a, b, c := freezing(), freezing(), q.replica(q.address)
	q.lock()
	holder, served, live := q.join(t.Context(), a, "holder", ""), q.join(t.Context(), b, "served", ""), q.join(t.Context(), c, "live", "")
	frozen.Lock()
	q.unlock()
	q.expectStored(live)
	q.expect("SELECT count(*) FROM item", 9)
	frozen.Unlock()
	q.expectStored(holder, served)
}

// Rules: PG-6.6, PG-6.16
func TestPublisherSharesACommitAfterASilence(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	q.onInsert(keyByCommit)
	time.Sleep(1100 * time.Millisecond) // the silence
	q.lock()
	first, second := q.join(t.Context(), a, "a", ""), q.join(t.Context(), b, "b", "")
	q.unlock()
	q.expectStored(first, second)
	q.expect(commits, 1)
}

// Rules: PG-6.9, PG-6.20
func TestOptimisticPublishesDeleteOldTokensAndRequests(t *testing.T) {
	short.Skip(t)
	q := newLockQueue(t, direct(t).(place))
	c := q.replica(q.address)
	q.exec("INSERT INTO token VALUES (1); INSERT INTO tundish_request VALUES (1, 1, 1, 1, ''), (9e15, 2, 1, 1, '')")
	eventually(t, "the old request is deleted", func() bool {
		for range 200 { // about one commit in a thousand deletes
			c.publish(t)
		}
		return q.value("SELECT min(token) FROM tundish_request") == "2"
	})
	q.expect("SELECT count(*) FROM token WHERE id = 1", 0)
}
