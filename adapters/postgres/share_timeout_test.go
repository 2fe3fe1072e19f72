package postgres_test

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// A cancelled wait would show readers a commit that a failover can take away.
// Rules: PG-3.4, PG-6.17
func TestStatementTimeoutDoesNotEndTheWaitForTheStandby(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	q := newLockQueue(t, ownServer(t))
	q.replica(q.address) // creates the schema, which may take longer
	limited := q.address + "&options=-cstatement_timeout%3D3s"
	a, b := q.replica(limited), q.replica(limited)
	requireStandby(t, q.server)
	q.lock()
	holder, served := q.join(t.Context(), a, "holder", ""), q.join(t.Context(), b, "served", "")
	q.unlock()

	q.exec("SELECT pg_sleep(3.3)") // past the timeout, by the server's clock
	q.expect("SELECT count(*) FROM item", 6)
	configure(t, q.server, "synchronous_standby_names", "")
	q.expectStored(holder, served)
}
