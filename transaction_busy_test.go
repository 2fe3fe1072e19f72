package tundish_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish"
)

// Rules: LIB-8.6
func TestMessagesMoveWhileAPublisherKeepsTheLock(t *testing.T) {
	s := openService(t, t.TempDir())
	s.db.SetMaxOpenConns(4)
	must(s.db.Exec("PRAGMA journal_mode = WAL"))
	defer inBackground(s.Relay)()
	tx := s.begin()
	defer tx.Rollback()

	publishUntil := func(what, ending string, isReached func() bool) {
		for start := time.Now(); !isReached(); time.Sleep(5 * time.Millisecond) {
			if time.Since(start) > 20*time.Second {
				t.Fatalf("waited in vain for %s; the orders are %q", what, payloadsOf(s.Inbox, "orders"))
			}
			must(tx.Exec("SAVEPOINT notice"))
			must(s.PublishSQLTx(t.Context(), tx, tundish.Message{Queue: "notices", Payload: []byte("0")}))
			must(tx.Exec(ending))
		}
	}
	for _, want := range []string{"1", "1 2", "1 2 3", "1 2 3 4"} {
		must(s.PublishSQLTx(t.Context(), tx, order(want[len(want)-1:])))
		must(tx.Exec("COMMIT; BEGIN IMMEDIATE")) // this leaves no gap for another writer
		publishUntil(want, "ROLLBACK TO notice", func() bool { return payloadsOf(s.Inbox, "orders") == want })
	}
	publishUntil("the delete", "RELEASE notice", func() (isEmpty bool) {
		check(tx.QueryRow("SELECT count(*) = 0 FROM tundish_relay WHERE queue = 'orders'").Scan(&isEmpty))
		return isEmpty
	})
	equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4")
}
