package postgres_test

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/ordertest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: KEY-4.6
func TestRestoreOfOnlyTheDataKeepsOrderedJobs(t *testing.T) {
	short.Skip(t)
	const restore = `pg_dump -Fc --no-sync -n "$2" -f dump "$1"; psql -qXc "DROP SCHEMA $2 CASCADE" "$1"
pg_restore --schema-only -d "$1" dump; pg_restore --data-only -d "$1" dump`
	for name, start := range map[string]func(place){
		"a new schema": func(place) {},
		"one of 0.8.0": func(p place) { p.loadDump(t, recorded+"0.8.0/jobs-postgres.sql.gz"); p.forgetClock(t); p.prepare(t) },
	} {
		p := direct(t).(place)
		start(p)
		c := newClient(t, p.address)
		c.mustSetOrder(t, true)
		c.publishKeyed(t, 3, 1)
		c.wantPulled(t, 1)
		first, _ := strconv.ParseInt(p.value(t, "SELECT min(id) FROM @.item WHERE queue = 'q'"), 10, 64)

		cmd := exec.Command("sh", "-ec", restore, "sh", strings.TrimSuffix(p.server.Address(""), "&schema="), p.schema)
		cmd.Dir = t.TempDir()
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", name, err, out)
		}
		c.wantFindings(t)
		if _, err := c.Ack(t.Context(), app.Ack{Item: first, Subscriber: "worker"}); err != nil {
			t.Fatal(err)
		}
		c.handleJobs(t, 2)
	}
}

// Rules: KEY-4.4
func TestCheckFindsLostLeasesAndItsRemedyWorks(t *testing.T) {
	p := direct(t).(place)
	ordertest.RecoverLostLeases(t, newClient(t, p.address).store, func() { p.runScript(t, "TRUNCATE @.lease") })
}

// Logical replication leaves the sequences at their start, or where they were when the server was cloned.
// Rules: PG-14.4
func TestOrderOutlastsSequencesThatWereLeftBehind(t *testing.T) {
	short.Skip(t)
	for _, test := range []struct {
		isMember bool
		restart  int // the prompts have the numbers 5 to 7
	}{{false, 1}, {true, 1}, {true, 6}, {true, 7}} {
		p := direct(t).(place)
		p.prepare(t)
		owner, caller := newClient(t, p.address), connectTo(t, p)
		writer := owner
		if test.isMember {
			writer = newClient(t, p.asMember(t).address)
		}
		accept := func(c client, texts string) {
			for _, text := range texts {
				if _, err := c.prompts.Accept(t.Context(), "w", "s", "", "", string(text), nil); err != nil {
					t.Fatalf("%+v: %v", test, err)
				}
			}
		}
		publishInTx := func() int64 {
			draft, _ := owner.Prepare(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
			number, err := newClient(t, p.address).store.ScheduleIn(t.Context(), caller.QueryRow, draft.Scheduled)
			if err != nil {
				t.Fatal(err)
			}
			return number
		}
		p.runScript(t, "ALTER SEQUENCE @.outbox_entry_seq_seq RESTART 5")
		accept(newClient(t, p.address), "abc")
		before := publishInTx()
		owner.wantFindings(t)

		p.runScript(t, fmt.Sprintf(`ALTER SEQUENCE @.outbox_entry_seq_seq RESTART %d; ALTER SEQUENCE @.caller_number RESTART;
UPDATE @.tundish SET identity = 'another server'`, test.restart))
		owner.wantFindings(t, "outbox_entry_seq_seq", "caller_number")
		accept(writer, "def")
		if order := p.server.Query(t, "SELECT encode(string_agg(prompt, '' ORDER BY seq), 'escape') FROM "+p.schema+".outbox_entry"); order != "abcdef" {
			t.Errorf("%+v: the prompts are in the order %s", test, order)
		}
		if test.isMember {
			writer.wantFindings(t, "caller_number")
			p.prepare(t)
		}
		owner.wantFindings(t)
		if after := publishInTx(); after <= before {
			t.Errorf("%+v: the number %d follows %d", test, after, before)
		}
	}
}
