package postgres_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
)

// lockQueue holds the inbox's lock while publishers line up behind it, so that the first one serves the others.
type lockQueue struct {
	place
	t    *testing.T
	conn *pgx.Conn
}

func newLockQueue(t *testing.T, p place) lockQueue { return lockQueue{p, t, connectTo(t, p)} }

// replica returns a client that has published twice, so that its next publish takes one request.
func (q lockQueue) replica(address string) client {
	c := newClient(q.t, address)
	c.publish(q.t)
	c.publish(q.t) // it now knows the queue's limits
	return c
}

func (q lockQueue) exec(sql string) {
	q.t.Helper()
	if _, err := q.conn.Exec(q.t.Context(), sql); err != nil {
		q.t.Fatalf("%s: %v", sql, err)
	}
}

func (q lockQueue) value(query string) (text string) {
	q.t.Helper()
	if err := q.conn.QueryRow(q.t.Context(), "SELECT concat(("+query+"))").Scan(&text); err != nil {
		q.t.Fatalf("%s: %v", query, err)
	}
	return text
}

func (q lockQueue) expect(query string, want any) {
	q.t.Helper()
	if got := q.value(query); got != fmt.Sprint(want) {
		q.t.Errorf("%s: got %s, want %v", query, got, want)
	}
}

const (
	inboxLock = "(1953853028, hashtext(current_schema() || '/inbox'))"
	waiters   = " FROM pg_locks WHERE locktype = 'advisory' AND objid = hashtext(current_schema() || '/inbox')::oid AND NOT granted"
)

func (q lockQueue) lock()   { q.exec("SELECT pg_advisory_lock" + inboxLock) }
func (q lockQueue) unlock() { q.exec("SELECT pg_advisory_unlock" + inboxLock) }

// onInsert runs a statement before each insert of an item.
func (q lockQueue) onInsert(statement string) {
	q.exec("CREATE FUNCTION spy() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN " + statement + "; RETURN NEW; END $$;" +
		"CREATE TRIGGER spy BEFORE INSERT ON item FOR EACH ROW EXECUTE FUNCTION spy()")
}

// keyByCommit is a statement for onInsert that gives the items of one commit the same key, which commits counts.
const (
	keyByCommit = "NEW.key := pg_current_xact_id()"
	commits     = "SELECT count(DISTINCT key) FROM item"
)

// askedTokens selects whether any caller has had to ask what became of its commit.
const askedTokens = "SELECT bool_or(lost)::text FROM token"

// queued is a publish that runs in the background. Its results are set once done is closed.
type queued struct {
	payload string
	done    chan struct{}
	id      int64
	err     error
}

func startPublish(ctx context.Context, c client, text, dedupe string) *queued {
	call := &queued{payload: `"` + text + `"`, done: make(chan struct{})}
	go func() {
		defer close(call.done)
		published, err := c.Publish(ctx, app.Message{Queue: "q", Payload: []byte(call.payload), Dedupe: dedupe})
		call.id, call.err = published.ID, err
	}()
	return call
}

// join starts a publish, and returns when that waits for the lock or has ended.
//
//nolint:contextcheck // ctx is the deadline of the publish, and the test's queries must outlast it
func (q lockQueue) join(ctx context.Context, c client, text, dedupe string) *queued {
	since := q.value("SELECT clock_timestamp()")
	call := startPublish(ctx, c, text, dedupe)
	eventually(q.t, "the publish waits", func() bool {
		return call.hasEnded() || q.value("SELECT count(*)"+waiters+" AND waitstart > '"+since+"'") != "0"
	})
	return call
}

func (call *queued) hasEnded() bool {
	select {
	case <-call.done:
		return true
	default:
		return false
	}
}

// expectStored checks that each call succeeds, and that its payload is stored once, under the id that it has returned.
func (q lockQueue) expectStored(calls ...*queued) {
	q.t.Helper()
	for _, call := range calls {
		if <-call.done; call.err != nil {
			q.t.Errorf("publishing %.20s: %v", call.payload, call.err)
		}
		q.expect("SELECT string_agg(id::text, ' ') FROM item WHERE payload = '"+call.payload+"'", call.id)
	}
}

func (q lockQueue) expectRefused(call *queued) {
	q.t.Helper()
	if <-call.done; call.err == nil {
		q.t.Errorf("publishing %s has succeeded", call.payload)
	}
	q.expect("SELECT count(*) FROM item WHERE payload = '"+call.payload+"'", 0)
}

// Rules: PG-6.16, PG-9.1, PG-1.1
func TestWaitingPublishersShareOneCommit(t *testing.T) {
	for _, p := range []place{direct(t).(place), pooled(t).(place)} {
		q, ctx := newLockQueue(t, p), t.Context()
		a, b, c, d := q.replica(p.address), q.replica(p.address), q.replica(p.address), q.replica(p.address)
		q.onInsert(keyByCommit)
		q.lock()
		calls := []*queued{q.join(ctx, a, "a", ""), q.join(ctx, b, "b", ""), q.join(ctx, c, "twice", "id"), q.join(ctx, d, "twice", "id")}
		q.unlock()
		q.expectStored(calls...)
		q.expect(commits, 1)
		q.expect(askedTokens, false)
		q.expect("SELECT count(*) FROM tundish_request", 0)
		if ids := []int64{calls[0].id, calls[1].id, calls[2].id}; !slices.Equal(ids, []int64{9, 10, 11}) {
			t.Errorf("the ids are %v", ids)
		}
	}
}

// Rules: PG-6.16
func TestLargeRequestIsNotCopiedButServesOthers(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	q.onInsert(keyByCommit)
	q.lock()
	large, small := q.join(t.Context(), a, strings.Repeat("x", 70<<10), ""), q.join(t.Context(), b, strings.Repeat("y", 60<<10), "")
	q.expect("SELECT count(*) FROM tundish_request", 1)
	q.unlock()
	q.expectStored(large, small)
	q.expect(commits, 1)
	q.expect(askedTokens, false)
}

// Messages with dedupe ids take the most subtransactions. The server is the test's own, so its ids are consecutive.
// Rules: PG-6.16
func TestFullCommitStaysWithinTheCacheOfSubtransactions(t *testing.T) {
	short.Skip(t)
	q := newLockQueue(t, ownServer(t))
	var replicas []client
	for range 32 {
		replicas = append(replicas, q.replica(q.address))
	}
	q.onInsert(keyByCommit)
	q.lock()
	calls := []*queued{q.join(t.Context(), replicas[0], "holder", "holder")}
	for i, c := range replicas[1:] {
		calls = append(calls, startPublish(t.Context(), c, fmt.Sprint(i), fmt.Sprint(i)))
	}
	eventually(t, "all wait", func() bool { return q.value("SELECT count(*)"+waiters) == "32" })
	q.unlock()
	q.expectStored(calls...)
	q.expect(commits, 2)
	q.expect("SELECT max(xmin::text::bigint - key::bigint) FROM item", 63)
}

// Rules: PG-6.17
func TestBadRequestHarmsNoOtherInItsCommit(t *testing.T) {
	q, ctx := newLockQueue(t, direct(t).(place)), t.Context()
	a, b, c, d := q.replica(q.address), q.replica(q.address), q.replica(q.address), q.replica(q.address)
	q.onInsert(keyByCommit)
	q.exec(`ALTER TABLE item ADD CHECK (payload <> '"bad"')`)
	q.lock()
	badHolder, before, bad, after := q.join(ctx, a, "bad", ""), q.join(ctx, b, "before", ""), q.join(ctx, c, "bad", "id"), q.join(ctx, d, "after", "")
	q.unlock()
	q.expectStored(before, after)
	q.expectRefused(badHolder)
	q.expectRefused(bad)
	q.expect(commits, 1)
	q.expect(askedTokens, false)
	q.expect("SELECT count(*) FROM tundish_request", 0)
}

// Rules: PG-6.18
func TestRequestWithOtherAssumptionsIsLeftToItsCaller(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	a, b := q.replica(q.address), q.replica(q.address)
	q.onInsert(keyByCommit)
	for round, change := range []string{"version = version + 1", "run = run || 1", "latest = arrived"} {
		q.lock()
		first, second := q.join(t.Context(), a, "a "+change, ""), q.join(t.Context(), b, "b "+change, "")
		q.exec("UPDATE tundish_request SET " + change)
		q.unlock()
		q.expectStored(first, second)
		q.expect(commits, 2*(round+1))
	}
}

// Rules: PG-6.18
func TestOnlyRolesThatMayWriteAllTablesLeaveRequests(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	q.subscribeWorker(t)
	member := q.asMember(t)
	q.asGuest(t, "GRANT USAGE ON SCHEMA @schema TO @role", "GRANT SELECT, INSERT ON ALL TABLES IN SCHEMA @schema TO @role")
	a, b := q.replica(q.address), q.replica(member.address)
	q.onInsert(keyByCommit)
	q.lock()
	ofMember, ofOwner := q.join(t.Context(), b, "member", ""), q.join(t.Context(), a, "owner", "")
	q.unlock()
	q.expectStored(ofMember, ofOwner)
	q.expect(commits, 1)
	q.expect(askedTokens, false)

	guest := "olga_" + q.schema
	for _, grant := range []string{"GRANT INSERT ON tundish_request TO ", "ALTER TABLE tundish_request OWNER TO "} { // a former member may own it
		q.exec("RESET ROLE; " + grant + guest + "; SET ROLE " + guest)
		if _, err := q.conn.Exec(t.Context(), "INSERT INTO tundish_request VALUES (1, 1, 1, 1, '')"); !strings.Contains(fmt.Sprint(err), "may leave a request") {
			t.Errorf("the request after %s: %v", grant+guest, err)
		}
	}
}

// Rules: PG-6.16, PG-6.10, PG-3.1
func TestServedTurnLeasesAnItemOfItsOwnCommit(t *testing.T) {
	short.Skip(t)
	for _, loss := range []pgtest.Loss{pgtest.Nothing, pgtest.Answer} {
		q := newLockQueue(t, direct(t).(place))
		proxy := q.server.Proxy(t)
		publisher, worker := q.replica(q.address), newClient(t, proxy.Address(q.schema))
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		handled, resume, ended := make(chan app.Delivery, 1), make(chan struct{}), make(chan error, 1)
		go func() {
			ended <- worker.Consume(ctx, app.Consumer{Subscription: "s", Queue: "q"}, func(_ context.Context, d app.Delivery) error {
				if d.ID > 1 {
					handled <- d
					<-resume
				}
				return nil
			})
		}()
		<-handled
		q.onInsert(keyByCommit)
		q.exec("ALTER TABLE token ADD stored_by text DEFAULT pg_current_xact_id()")
		q.lock()
		call := q.join(ctx, publisher, strings.Repeat("x", 20<<10), "")
		proxy.Lose(loss)
		resume <- struct{}{}
		eventually(t, "the turn waits", func() bool { return q.value("SELECT count(*)"+waiters) == "2" })
		q.unlock()
		q.expectStored(call)
		if d := <-handled; d.ID != call.id || d.Attempt != 1 || string(d.Payload) != call.payload {
			t.Errorf("loss %d: the handler got attempt %d of item %d", loss, d.Attempt, d.ID)
		}
		q.expect("SELECT count(*) FROM token JOIN item ON key = stored_by", 2)
		q.expect(askedTokens, loss == pgtest.Answer)
		close(resume)
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

// Rules: PG-6.16
func TestRequestThatArrivesWhileOthersAreServedJoinsTheirCommit(t *testing.T) {
	const gate = "(1, hashtext(current_schema()))"
	p := direct(t).(place)
	q, ctx := newLockQueue(t, p), t.Context()
	a, b, c := q.replica(p.address), q.replica(p.address), q.replica(p.address)
	q.onInsert(`IF NEW.payload = '"slow"' THEN PERFORM pg_advisory_xact_lock` + gate + "; END IF; " + keyByCommit)
	q.exec("SELECT pg_advisory_lock" + gate)
	q.lock()
	first, slow := q.join(ctx, a, "first", ""), q.join(ctx, b, "slow", "")
	q.unlock()
	eventually(t, "the second request is being served", func() bool {
		return q.value("SELECT count(*) FROM pg_locks WHERE classid = 1 AND objid = hashtext(current_schema())::oid AND NOT granted") == "1"
	})
	late := q.join(ctx, c, "late", "")
	q.exec("SELECT pg_advisory_unlock" + gate)
	q.expectStored(first, slow, late)
	q.expect(commits, 1)
}
