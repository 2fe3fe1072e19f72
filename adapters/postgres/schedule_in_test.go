package postgres_test

import (
	"testing"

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
