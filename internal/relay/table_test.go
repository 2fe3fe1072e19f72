package relay

import (
	"database/sql"
	"strings"
	"testing"

	_ "github.com/tundish-go/tundish/internal/sqlite" // registers the driver
)

func TestDeletePassesOverANeighborsBacklogAfterAnalyze(t *testing.T) {
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := sql.Open("sqlite3", ":memory:")
	check(db, err)
	defer db.Close()
	db.SetMaxOpenConns(1)
	check(nil, table{db}.create(t.Context()))
	check(nil, table{db}.createIndexes(t.Context()))
	check(db.Exec(`WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 5000)
INSERT INTO tundish_relay (inbox, token, queue, release_at, expires_at, payload) SELECT 'neighbor', n, 'orders', 0, 0, '1' FROM numbers`))
	check(db.Exec("ANALYZE"))

	query, args := deleteStatement(movedRows{name: "own", tokens: []string{"a"}, firstID: 5001, lastID: 5001})
	var plan string
	check(nil, db.QueryRow("EXPLAIN QUERY PLAN "+query, args...).Scan(new(int), new(int), new(int), &plan))

	if !strings.Contains(plan, "inbox=?") && !strings.Contains(plan, "rowid>?") {
		t.Errorf("the delete begins at the neighbor's first row: %s", plan)
	}
}
