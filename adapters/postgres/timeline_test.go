package postgres_test

import (
	"bytes"
	"context"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app/outbox"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// dump makes a backup of a schema, and returns the function that restores it.
func dump(t *testing.T, server *pgtest.Server, schema string) (restore func()) {
	run := func(program string, input []byte, args ...string) []byte {
		cmd := exec.Command(program, append(args, "-h", socketFolder(t, server), "-U", pgtest.User, "postgres")...)
		cmd.Stdin = bytes.NewReader(input)
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v", program, err)
		}
		return out
	}
	backup := run("pg_dump", nil, "-n", schema)
	return func() {
		server.Query(t, "DROP SCHEMA "+schema+" CASCADE")
		run("psql", backup, "-X", "-v", "ON_ERROR_STOP=1")
	}
}

func (c client) content(t *testing.T) (content any) {
	err := c.store.View(t.Context(), func(r storage.Reader) (err error) {
		content, err = r.(interface{ Content() (any, error) }).Content()
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// The process keeps its connections, and publishes in one round trip by then.
// Rules: PG-14.1, PG-14.2, CARE-3.8
func TestARunningProcessNoticesARestoredDump(t *testing.T) {
	for name, p := range map[string]place{"direct": direct(t).(place), "pgbouncer": pooled(t).(place)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, sends := newClient(t, p.address), 0
			send := func() {
				_, err := c.prompts.RunOnce(t.Context(), func(context.Context, string, string, outbox.Entry) error { sends++; return nil })
				if err != nil {
					t.Fatal(err)
				}
			}
			if _, err := c.prompts.Accept(t.Context(), "w", "s", "", "", "deploy", nil); err != nil {
				t.Fatal(err)
			}
			first, restore := c.publish(t), dump(t, p.server, p.schema)
			send()
			var last int64
			for range 40 {
				last = c.publish(t)
			}
			before := c.content(t)
			if first != 1 || last != 41 || c.content(t) != before {
				t.Errorf("before the restore, ids are %d to %d, and the content is %v and %v", first, last, before, c.content(t))
			}

			restore()
			if next := c.publish(t); next <= last || c.publish(t) != next+1 || newClient(t, p.address).publish(t) != next+2 {
				t.Errorf("the ids go on from %d, and not in steps of one", next)
			}
			send()
			if sends != 1 || c.content(t) == before {
				t.Errorf("the prompt was sent %d times, and the content is %v", sends, before)
			}
			if held, err := c.store.AfterRestore(t.Context(), rules.Hold{Reason: "by a person"}); held != 1 || err != nil {
				t.Errorf("AfterRestore has parked %d workspaces: %v", held, err)
			}
		})
	}
}

// Rules: PG-14.1, SRV-2.5
func TestIDsStayExactInJavaScriptAfterHundredsOfRestores(t *testing.T) {
	short.Skip(t)
	p := direct(t).(place)
	c := newClient(t, p.address)
	c.publish(t)
	p.server.Query(t, "UPDATE "+p.schema+".counter SET item = 5000000000")
	last := c.publish(t)
	p.runScript(t, "UPDATE @.counter SET item = 1; DELETE FROM @.item WHERE id > 1; UPDATE @.queue SET kept = 1, newest = 1") // as in the backup
	for range 300 {
		if _, err := c.store.AfterRestore(t.Context(), rules.Hold{}); err != nil {
			t.Fatal(err)
		}
		next := c.publish(t)
		if next <= last || next >= 1<<53 {
			t.Fatalf("the id %d follows %d", next, last)
		}
		last = next
	}
}

// The identity is read from the path of a catalog's file, which a rewrite changes.
// Rules: PG-14.1
func TestIDsStayShortAfterARestartAndARewriteOfTheCatalog(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	server := pgtest.Start(t, pgtest.Settings{})
	c := newClient(t, server.Address("s"))
	for range 40 {
		c.publish(t)
	}
	if err := server.Crash(); err != nil {
		t.Fatal(err)
	}
	if id := c.publish(t); id != 41 {
		t.Errorf("after a restart, the id is %d", id)
	}
	server.Query(t, "VACUUM FULL pg_class")
	if id := c.publish(t); id != 42 {
		t.Errorf("after a rewrite, the id is %d", id)
	}
}

// Rules: PG-14.3
func TestAServerThatHidesItsTimelineWorksWithAWarning(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	server := pgtest.Start(t, pgtest.Settings{})
	server.Query(t, "REVOKE EXECUTE ON FUNCTION pg_walfile_name FROM PUBLIC")
	server.Query(t, "CREATE ROLE app LOGIN")
	server.Query(t, "GRANT CREATE ON DATABASE postgres TO app")
	address := server.Address("s") + "&user=app"
	c := newClient(t, address)
	c.publish(t)
	restore := dump(t, server, "s")
	if id := newClient(t, address).publish(t); id != 2 {
		t.Errorf("the second id is %d", id)
	}
	restore()
	if id := c.publish(t); id <= 2 {
		t.Errorf("after a restore, the id is %d", id)
	}
	found, err := c.store.Inspect(t.Context())
	if err != nil || len(found.Warnings) != 1 || !strings.Contains(found.Warnings[0].Text, "timeline") {
		t.Errorf("the warnings are %v: %v", found.Warnings, err)
	}
}

// The verifier's first answer was "absent", so a second send may be running while the backup is restored.
// Rules: PG-14.2
func TestAPromptThatWaitsForItsVerifierIsPostponedToo(t *testing.T) {
	t.Parallel()
	p := direct(t).(place)
	c, checks := newClient(t, p.address), 0
	c.prompts.SetVerifier(func(context.Context, string, string, outbox.Entry) outbox.Verdict {
		checks++
		return outbox.VerdictAbsent
	})
	work := func() {
		_, err := c.prompts.RunOnce(t.Context(), func(context.Context, string, string, outbox.Entry) error { return rules.Ambiguous(io.EOF) })
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.prompts.Accept(t.Context(), "w", "s", "", "", "deploy", nil); err != nil {
		t.Fatal(err)
	}
	work()
	dump(t, p.server, p.schema)()
	restored := time.Now()
	work()
	entries, err := c.prompts.List(t.Context(), "w", "s")
	if checks != 0 || len(entries) != 1 || entries[0].NextAttemptAt.Before(restored.Add(time.Second)) {
		t.Errorf("the verifier was asked %d times, and the entries are %+v: %v", checks, entries, err)
	}
}

// The lease survives, as in a planned switchover, so the verdict reaches a prompt that is parked.
// Rules: OUT-19.3, OUT-19.7
func TestAVerificationThatSpansAFailoverIsRepeated(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	p := direct(t).(place)
	c, checks, sends := newClient(t, p.address), 0, 0
	c.prompts.SetVerifier(func(context.Context, string, string, outbox.Entry) outbox.Verdict {
		if checks++; checks > 1 {
			return outbox.VerdictDelivered
		}
		//nolint:contextcheck // Query takes the test instead of a context
		p.server.Query(t, "DO $$ BEGIN SET LOCAL search_path TO "+p.schema+
			"; CREATE TABLE fresh AS TABLE tundish; DROP TABLE tundish; ALTER TABLE fresh RENAME TO tundish; END $$")
		return outbox.VerdictAbsent
	})
	if _, err := c.prompts.Accept(t.Context(), "w", "s", "", "", "deploy", nil); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the prompt is settled without a person", func() bool {
		done, err := c.prompts.RunOnce(t.Context(), func(context.Context, string, string, outbox.Entry) error {
			sends++
			return rules.Ambiguous(io.EOF)
		})
		return err == nil && done.Delivered == 1
	})
	if sends != 1 {
		t.Errorf("the prompt was sent %d times", sends)
	}
}

// A dump creates the keys last, and loads without an error if it ends before them.
// Rules: PG-14.1
func TestADumpThatWasCutOffIsNamedAsSuch(t *testing.T) {
	t.Parallel()
	p := direct(t).(place)
	c := newClient(t, p.address)
	c.publish(t)
	dump(t, p.server, p.schema)()
	p.runScript(t, "ALTER TABLE @.ack DROP CONSTRAINT ack_pkey")
	if err := insert(t, c.store); err == nil || !strings.Contains(err.Error(), "cut off") {
		t.Errorf("without the first key, a write gets %v", err)
	}

	p.runScript(t, "ALTER TABLE @.ack ADD PRIMARY KEY (subscription, item); DROP INDEX @.tundish_request_arrived")
	if _, err := c.store.AfterRestore(t.Context(), rules.Hold{}); err == nil || !strings.Contains(err.Error(), "cut off") {
		t.Errorf("without the last index, AfterRestore gets %v", err)
	}
}
