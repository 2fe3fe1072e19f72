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

// With a statement timeout, the server always commits after the procedure has answered. It does the same for
// a client with quick round trips, but a test on a busy machine cannot count on those.
// Rules: PG-3.1, PG-3.4, PG-4.1, PG-6.17
func TestCommitAfterTheProcedureWithstandsFaults(t *testing.T) {
	short.Skip(t)
	for fault, test := range map[string]func(*testing.T, place){
		"lost answers":    testLostAnswers,
		"frozen callers":  testFrozenCallers,
		"missing standby": testMissingStandby,
	} {
		t.Run(fault, func(t *testing.T) { test(t, serverWithAdverseDefaults(t, "statement_timeout=1min")) })
	}
}
