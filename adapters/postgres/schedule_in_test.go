package postgres_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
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
func TestMessagesOfTransactionsKeepTheirOrder(t *testing.T) {
	p := direct(t).(place)
	c, early, late := newClient(t, p.address), connectTo(t, p), connectTo(t, p)
	c.publish(t)
	p.asMember(t)
	draft, err := c.Prepare(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	if err != nil {
		t.Fatal(err)
	}
	for _, conn := range []*pgx.Conn{early, late} {
		if _, err := conn.Exec(t.Context(), "BEGIN; SET LOCAL ROLE member_"+p.schema+"; SELECT txid_current()"); err != nil {
			t.Fatal(err)
		}
	}
	var numbers []int64
	for _, conn := range []*pgx.Conn{late, early} {
		number, err := c.store.ScheduleIn(t.Context(), conn.QueryRow, draft.Scheduled)
		if err := errors.Join(err, onlyError(conn.Exec(t.Context(), "COMMIT"))); err != nil || number < 1<<52 || number >= 1<<53 {
			t.Fatalf("the number is %d: %v", number, err)
		}
		numbers = append(numbers, number)
	}
	if !slices.IsSorted(numbers) {
		t.Errorf("the numbers are %d", numbers)
	}
}

// A restore without grants takes the sequence away from all roles but its owner.
// Rules: LIB-4.4, PG-16.3
func TestPublishInATransactionIsRefusedUntilPrepareGrantsTheSequence(t *testing.T) {
	p := direct(t).(place)
	c, caller := newClient(t, p.address), newLockQueue(t, p)
	c.publish(t)
	p.asMember(t)
	draft := must(c.Prepare(t.Context(), app.Message{Queue: "q", Payload: []byte("1")}))
	caller.exec("REVOKE ALL ON caller_number FROM PUBLIC; SET ROLE member_" + p.schema)

	if _, err := c.store.ScheduleIn(t.Context(), caller.conn.QueryRow, draft.Scheduled); !strings.Contains(fmt.Sprint(err), "' prepare") {
		t.Errorf("without the right, the error is %v", err)
	}
	p.prepare(t)
	if _, err := c.store.ScheduleIn(t.Context(), caller.conn.QueryRow, draft.Scheduled); err != nil {
		t.Error(err)
	}
}
