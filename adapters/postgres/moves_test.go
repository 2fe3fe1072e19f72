package postgres_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/ordertest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: KEY-4.6
func TestRestoreOfOnlyTheDataKeepsOrderedJobs(t *testing.T) {
	short.Skip(t)
	const asIn080 = "CREATE OR REPLACE TRIGGER join_line AFTER INSERT ON @.lease REFERENCING NEW TABLE AS added EXECUTE FUNCTION @.join_line()"
	const restore = `pg_dump -Fc --no-sync -n "$2" -f dump "$1"; psql -qXc "DROP SCHEMA $2 CASCADE" "$1"
pg_restore --schema-only -d "$1" dump; pg_restore --data-only -d "$1" dump`
	for name, upgrade := range map[string]func(place){
		"a new schema":          func(place) {},
		"after prepare":         func(p place) { p.runScript(t, asIn080); p.prepare(t) },
		"after the owner wrote": func(p place) { p.runScript(t, asIn080); newClient(t, p.address).mustSetOrder(t, true) },
	} {
		p := direct(t).(place)
		c := newClient(t, p.address)
		c.mustSetOrder(t, true)
		c.publishKeyed(t, 3, 1)
		c.wantPulled(t, 1)
		upgrade(p)

		cmd := exec.Command("sh", "-ec", restore, "sh", strings.TrimSuffix(p.server.Address(""), "&schema="), p.schema)
		cmd.Dir = t.TempDir()
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", name, err, out)
		}
		c.wantFindings(t)
		if _, err := c.Ack(t.Context(), app.Ack{Item: 1, Subscriber: "worker"}); err != nil {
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
UPDATE @.ack SET note = 'another server' WHERE subscription = E'\ttimeline'`, test.restart))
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
