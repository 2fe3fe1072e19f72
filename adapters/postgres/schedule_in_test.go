package postgres_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/app"
)

// Behind a pooler, callers' transactions may hold all connections to the server. If each waited for one
// more, all replicas would stand still.
// Rules: LIB-4.2
func TestFirstMessageInATransactionNeedsNoOtherConnection(t *testing.T) {
	p := direct(t).(place)
	newClient(t, p.address).publish(t)
	c, conn := newClient(t, p.address), connectTo(t, p)
	draft, err := c.Prepare(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Version(t.Context()); err != nil { // as tundish.Open does
		t.Fatal(err)
	}
	before := c.store.Trips()
	number, err := c.store.ScheduleIn(t.Context(), conn.QueryRow, draft.Scheduled)
	if trips := c.store.Trips() - before; err != nil || number == 0 || trips != 0 {
		t.Errorf("got the number %d after %d round trips on other connections: %v", number, trips, err)
	}
}

// The transaction that has written first publishes last, as when it has waited for the lock of a row.
// Rules: LIB-4.4
func TestMessagesOfTransactionsKeepTheirOrderIfTheSequenceIsUsable(t *testing.T) {
	p := direct(t).(place)
	c, early, late := newClient(t, p.address), connectTo(t, p), connectTo(t, p)
	c.publish(t)
	p.asMember(t)
	draft, err := c.Prepare(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		change     string
		keepsOrder bool
	}{{"NULL", true}, {"REVOKE ALL ON @.caller_number FROM PUBLIC", false}, {"DROP SEQUENCE @.caller_number", false}} {
		p.runScript(t, step.change)
		for _, conn := range []*pgx.Conn{early, late} {
			if _, err := conn.Exec(t.Context(), "BEGIN; SET LOCAL ROLE member_"+p.schema+"; SELECT txid_current()"); err != nil {
				t.Fatal(err)
			}
		}
		var numbers []int64
		for _, conn := range []*pgx.Conn{late, early} {
			number, err := c.store.ScheduleIn(t.Context(), conn.QueryRow, draft.Scheduled)
			if err := errors.Join(err, onlyError(conn.Exec(t.Context(), "COMMIT"))); err != nil || number < 1<<52 || number >= 1<<53 {
				t.Fatalf("after %s, the number is %d: %v", step.change, number, err)
			}
			numbers = append(numbers, number)
		}
		if slices.IsSorted(numbers) != step.keepsOrder {
			t.Errorf("after %s, the numbers are %d", step.change, numbers)
		}
	}
}
