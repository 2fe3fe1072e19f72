package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/internal/schema"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// The tests of this file play an older program's part in SQL, so that they can stop it at any statement.

// oldOpening begins a transaction of the outbox, which takes no lock of the inbox.
const oldOpening = "BEGIN; SELECT opening(current_schema(), 0, 60000, NULL, NULL)"

// schema2Jobs returns a place with the jobs that 0.14.0 has recorded.
func schema2Jobs(t *testing.T) place {
	p := direct(t).(place)
	p.loadDump(t, recorded+"0.14.0/jobs-postgres.sql.gz")
	p.forgetClock(t)
	return p
}

// fingerprint returns a value that changes with any definition or row in the schema.
func (p place) fingerprint(t *testing.T) string {
	return strings.Join(p.definitions(t), "\n") + p.value(t, `
SELECT md5(string_agg(query_to_xml(format('SELECT t::text FROM %s AS t ORDER BY 1', oid::regclass), false, true, '')::text, '' ORDER BY relname))
FROM pg_class WHERE relnamespace = '@'::regnamespace AND relkind = 'r'`)
}

func expectNotPrepared(t *testing.T, what string, err error) {
	t.Helper()
	if !errors.Is(err, storage.ErrNotPrepared) || domain.CodeOf(err) != domain.Unsupported || !strings.HasSuffix(err.Error(), "' prepare") {
		t.Errorf("%s: got %v, want the advice to run prepare", what, err)
	}
}

// expectRefusedMigration fails unless Prepare returns an error with the code and the words, and changes nothing.
func (p place) expectRefusedMigration(t *testing.T, code domain.Code, words string) {
	t.Helper()
	before := p.fingerprint(t)
	if _, err := p.tryPrepare(t); domain.CodeOf(err) != code || !strings.Contains(fmt.Sprint(err), words) {
		t.Errorf("got %v, want the code %d and %q", err, code, words)
	}
	if p.fingerprint(t) != before {
		t.Error("the refused migration has changed the schema")
	}
}

// startPrepare runs Prepare in the background, and returns once that waits for a lock. If the test stalls for longer
// than Prepare waits, it tries again.
func (p place) startPrepare(t *testing.T) (ended <-chan error, interrupt func()) {
	ctx, interrupt := context.WithCancel(t.Context())
	t.Cleanup(interrupt)
	store, result := newClient(t, p.address).store, make(chan error, 1)
	go func() {
		for {
			_, err := store.Prepare(ctx)
			if domain.CodeOf(err) != domain.Busy {
				result <- err
				return
			}
		}
	}()
	eventually(t, "the migration waits", func() bool {
		return p.value(t, "SELECT count(*) FROM pg_stat_activity WHERE application_name = '@' AND wait_event_type = 'Lock'") == "1"
	})
	return result, interrupt
}

// Rules: PG-12.4, PG-16.4
func TestOnlyPrepareRunsAMigrationThatStopsOlderPrograms(t *testing.T) {
	owner := schema2Jobs(t)
	member, before := owner.asMember(t), owner.fingerprint(t)
	for role, p := range map[string]place{"the owner": owner, "a member": member} {
		c, ctx := newClient(t, p.address), t.Context()
		draft := must(newClient(t, direct(t).(place).address).Prepare(ctx, app.Message{Queue: "q", Payload: []byte("1")}))
		for call, err := range map[string]error{
			"a first read":  c.store.View(ctx, func(storage.Reader) error { return nil }),
			"a second read": c.store.View(ctx, func(storage.Reader) error { return nil }),
			"a write":       insert(t, c.store),
			"a prompt":      onlyError(c.prompts.Accept(ctx, "w", "s", "", "", "text", nil)),
			"ScheduleIn":    onlyError(c.store.ScheduleIn(ctx, connectTo(t, p).QueryRow, draft.Scheduled)),
			"AfterRestore":  onlyError(c.store.AfterRestore(ctx, outbox.Hold{})),
		} {
			expectNotPrepared(t, call+" of "+role, err)
		}
		if server, err := c.store.Inspect(ctx); err != nil || !server.Usable {
			t.Errorf("%s sees %+v: %v", role, server, err)
		}
	}
	member.expectRefusedMigration(t, domain.Denied, "does not own its tables")
	if owner.fingerprint(t) != before {
		t.Error("the refused calls have changed the schema")
	}

	if done := owner.prepare(t); done.Created || done.From != 2 || done.To != schema.Current().Version || len(done.Ungranted) > 0 {
		t.Errorf("the migration: %+v", done)
	}
	member.useEverything(t)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// An older program reads the version in the same round trip as these functions, and reports an error of theirs first.
// Rules: PG-12.7
func TestOlderProgramsCanReadTheVersionOfANewOrMigratedSchema(t *testing.T) {
	fresh := direct(t).(place)
	for _, p := range []place{fresh, schema2Jobs(t)} {
		p.useEverythingAfterPrepare(t)
		old := newLockQueue(t, p)
		old.expect("SELECT version FROM opening(current_schema(), 1000, 1000, NULL, NULL)", schema.Current().Version)
		old.exec(`SELECT FROM facts(true); SELECT FROM bindings(NULL, 'worker');
SELECT FROM prefetch_leases(NULL, 'worker'); SELECT FROM prefetch_acks(NULL, 'worker'); SELECT FROM prefetch_items(NULL, 'worker')`)
		p.expectValue(t, "SELECT string_agg(proname, ' ' ORDER BY proname) FROM pg_proc WHERE pronamespace = '@'::regnamespace AND proname !~ '^tundish_'",
			"bindings facts opening prefetch_acks prefetch_items prefetch_leases")
	}
}

func (p place) useEverythingAfterPrepare(t *testing.T) {
	t.Helper()
	p.prepare(t)
	p.useEverything(t)
}

// Rules: PG-16.2
func TestMigrationWaitsForAnOlderTransactionOfTheOutbox(t *testing.T) {
	p := direct(t).(place)
	p.loadDump(t, recorded+"0.14.0/facts-postgres.sql.gz")
	old := newLockQueue(t, p)
	old.exec(oldOpening)

	ended, _ := p.startPrepare(t)
	old.exec(`UPDATE outbox_dedupe SET digest = '1 0123456789abcdef' WHERE workspace = 'moved' AND client_message_id ^@ E'\t'; COMMIT`)

	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	p.expectValue(t, "SELECT receiver FROM @.outbox_entry WHERE workspace = 'moved'", "0123456789abcdef")
}

// A writer reads the table tundish after it has got the inbox's lock. It could not if the migration held that table.
// Rules: PG-16.2
func TestMigrationLetsAnOlderWriterFinish(t *testing.T) {
	p := schema2Jobs(t)
	old := newLockQueue(t, p)
	old.exec("BEGIN; SELECT pg_advisory_xact_lock" + inboxLock)

	ended, _ := p.startPrepare(t)
	old.exec("LOCK tundish IN ACCESS SHARE MODE NOWAIT; INSERT INTO ack VALUES (' late', 0, '1', 0, 'e30='); COMMIT")

	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	p.expectValue(t, "SELECT encode(data, 'escape') FROM @.tundish_state WHERE name = 'late'", "{}")
}

// An older program's first write locks the table ack, and then waits for the inbox's lock behind the migration.
// Rules: PG-16.2
func TestMigrationStartsOverAfterADeadlock(t *testing.T) {
	p := schema2Jobs(t)
	holder, old := newLockQueue(t, p), newLockQueue(t, p)
	holder.lock()
	prepared, written := make(chan error, 1), make(chan error, 1)
	store := newClient(t, p.address).store
	go func() { prepared <- onlyError(store.Prepare(t.Context())) }()
	eventually(t, "the migration waits", func() bool { return holder.value("SELECT count(*)"+waiters) == "1" })
	go func() {
		written <- onlyError(old.conn.Exec(t.Context(), "SET deadlock_timeout = '1h'; SELECT (SELECT count(*) FROM ack), pg_advisory_xact_lock"+inboxLock))
	}()
	eventually(t, "the writer waits too", func() bool { return holder.value("SELECT count(*)"+waiters) == "2" })

	holder.unlock()

	if err := errors.Join(<-prepared, <-written); err != nil {
		t.Fatal(err)
	}
	p.expectValue(t, "SELECT version FROM @.tundish", fmt.Sprint(schema.Current().Version))
}

// A publish in a caller's transaction reads no version, so an older program goes on with that.
// Rules: PG-12.7, LIB-4.2
func TestOlderPublishesInCallersTransactionsStayWhole(t *testing.T) {
	const publish = `INSERT INTO scheduled (number, queue, at, made, delayed, expires, dedupe, key, payload)
VALUES (nextval('caller_number'), 'q', 1, 1, false, 0, '', NULL, '1')`
	p := schema2Jobs(t)
	old := newLockQueue(t, p)
	old.exec("BEGIN; " + publish)

	p.prepare(t)
	c := newClient(t, p.address)
	c.mustSetOrder(t, false)
	old.exec("COMMIT; " + publish)

	c.wantPulled(t, 2)
}

// Rules: PG-16.7
func TestMigrationRefusesWhileAPromptIsBeingSent(t *testing.T) {
	leaseEndingIn := func(seconds int) string {
		return fmt.Sprintf("INSERT INTO @.outbox_lease VALUES ('w', 's%d', 'token', 'worker-7', 0, (extract(epoch FROM now()) + %[1]d) * 1000, 3600000, 0, 'ob_1')", seconds)
	}
	p := schema2Jobs(t)
	p.runScript(t, leaseEndingIn(3000))
	p.expectRefusedMigration(t, domain.Busy, "the outbox worker worker-7 is sending a prompt to w/s3000; stop all outbox workers")

	// The second lease ends later than its length allows, as after the clock was set back.
	p.runScript(t, "DELETE FROM @.outbox_lease; "+leaseEndingIn(-1)+"; "+leaseEndingIn(9000))
	p.prepare(t)
}

// Rules: PG-16.2
func TestMigrationGivesWayToABackup(t *testing.T) {
	p := schema2Jobs(t)
	backup := newLockQueue(t, p)
	lockAll := func() {
		backup.exec("BEGIN; LOCK " + backup.value("SELECT string_agg(tablename, ', ') FROM pg_tables WHERE schemaname = current_schema()") + " IN ACCESS SHARE MODE")
	}
	lockAll()
	p.expectRefusedMigration(t, domain.Busy, "such as a backup")
	backup.exec("COMMIT")
	p.prepare(t)

	lockAll()
	p.prepare(t) // it has nothing to migrate, and so need not wait
}

// Rules: PG-16.2
func TestInterruptedMigrationChangesNothing(t *testing.T) {
	p := schema2Jobs(t)
	before, reader := p.fingerprint(t), newLockQueue(t, p)
	reader.exec("BEGIN; LOCK outbox_dedupe IN ACCESS SHARE MODE")
	ended, interrupt := p.startPrepare(t)

	interrupt()
	if err := <-ended; err == nil {
		t.Error("the interrupted migration has succeeded")
	}
	reader.exec("COMMIT") // the server now runs the rest of what it was sent

	eventually(t, "the server has noticed", func() bool { return len(p.Left(t)) == 0 })
	if p.fingerprint(t) != before {
		t.Error("the schema has changed")
	}
}

// Rules: PG-16.2
func TestKillAtEachStepOfTheMigrationChangesNothing(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	p := ownServer(t)
	p.loadDump(t, recorded+"0.14.0/jobs-postgres.sql.gz")
	facts, before := p.allFacts(t, 0), p.fingerprint(t)
	p.runScript(t, `
CREATE SEQUENCE public.step;
CREATE FUNCTION public.kill() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
  IF nextval('public.step') = current_setting('test.fatal_step')::int THEN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END IF;
END $$;
CREATE EVENT TRIGGER kill ON ddl_command_end EXECUTE FUNCTION public.kill()`)

	step := 1
	for ; ; step++ {
		p.server.Query(t, "SELECT setval('public.step', 1, false)")
		doomed := p
		doomed.address += fmt.Sprintf("&options=-ctest.fatal_step%%3D%d", step)
		_, err := doomed.tryPrepare(t)
		if err == nil {
			break
		}
		if domain.CodeOf(err) != domain.IO || p.fingerprint(t) != before {
			t.Fatalf("a kill at step %d has changed the schema, or gave another error: %v", step, err)
		}
	}
	if after := p.allFacts(t, 1); step < 50 || fmt.Sprint(after) != fmt.Sprint(facts) {
		t.Errorf("after %d steps, the schema has %q, and lacks %q", step, without(after, facts), without(facts, after))
	}
}

// Rules: PG-16.8
func TestMigrationOutlastsDamagedStatesAndManyErrors(t *testing.T) {
	const jobs = 20_000
	p := direct(t).(place)
	p.createFirstSchema(t)
	p.runScript(t, fmt.Sprintf(`
INSERT INTO @.lease SELECT 's', n, '', 0, 0, 1, true FROM generate_series(1, %d) AS n;
INSERT INTO @.ack SELECT ' failure/s ' || item, 0, '1', 0, CASE item
  WHEN 1 THEN 'not base64!'
  WHEN 2 THEN encode('{"error": "cut', 'base64')
  WHEN 3 THEN encode('\xff', 'base64')
  WHEN 4 THEN encode('null', 'base64')
  ELSE encode(convert_to('{"attempt": 2, "at": 7, "error": "Grüße \u003c' || item || '"}', 'UTF8'), 'base64') END FROM @.lease;
INSERT INTO @.ack VALUES (' failure/s 0', 0, '1', 0, 'e30='), (' bad data', 0, '4', 9, 'not base64!'), (' bad version', 0, 'x', 0, 'e30='),
  (E'\treceipt old', 0, '1', 0, '{1}')`, jobs))

	p.prepare(t)

	p.expectValue(t, rowsOf("SELECT item FROM @.tundish_failure WHERE error = 'the stored error was damaged'"), "(1) (2) (3) (4)")
	p.expectValue(t, "SELECT count(*) FROM @.tundish_failure WHERE (attempt, at, error) = (2, 7, 'Grüße <' || item)", fmt.Sprint(jobs-4))
	p.expectValue(t, rowsOf("SELECT name, version, expires, encode(data, 'escape') FROM @.tundish_state"), `("bad data",4,9,"not base64!") ("bad version",1,0,{})`)
	p.expectValue(t, "SELECT count(*) FROM @.ack", "0")
}

// The server alters no table whose triggers are still to fire.
// Rules: PG-16.1
func TestMigrationWorksWithAnApplicationsDeferredTriggers(t *testing.T) {
	p := schema2Jobs(t)
	p.runScript(t, `
CREATE TABLE @.audit (operation text);
CREATE FUNCTION @.record() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO @.audit VALUES (TG_OP); RETURN NULL; END';
CREATE CONSTRAINT TRIGGER audit AFTER DELETE ON @.ack INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION @.record()`)

	p.prepare(t)

	p.expectValue(t, "SELECT DISTINCT operation FROM @.audit", "DELETE")
}
