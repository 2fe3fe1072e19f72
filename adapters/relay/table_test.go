package relay

import (
	"database/sql"
	"log/slog"
	"strings"
	"testing"

	_ "github.com/tundish-go/tundish/adapters/sqlite" // registers the driver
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

// Rules: LIB-8.9
func TestReaddressingWorksAsTheLogShowsIt(t *testing.T) {
	db, err := sql.Open("sqlite3", ":memory:")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	if _, err := db.Exec(`CREATE TABLE tundish_relay (inbox TEXT)`); err != nil {
		t.Fatal(err)
	}

	for _, path := range []string{"/data/inbox.db", `C:\data\inbox.db`, `\\?\C:\inbox.db`, `/ann's "café"/inbox.db`, "/a\u00a0b\tc/inbox.db"} {
		from, to := path+"#OLD", path+"#NEW"
		statement := readdressSQL(from, to)

		var log strings.Builder
		slog.New(slog.NewTextHandler(&log, nil)).WarnContext(t.Context(), "", "statement", statement)
		slog.New(slog.NewJSONHandler(&log, nil)).WarnContext(t.Context(), "", "statement", statement)
		if strings.Count(log.String(), statement) != 2 {
			t.Errorf("the log has changed %s:\n%s", statement, log.String())
		}
		if !strings.HasSuffix(statement, ";") {
			t.Errorf("a shell would wait for the end of %s", statement)
		}

		var got string
		_, err := db.Exec(`REPLACE INTO tundish_relay (rowid, inbox) VALUES (1, ?)`, from)
		if err == nil {
			_, err = db.Exec(statement)
		}
		if err == nil {
			err = db.QueryRow(`SELECT inbox FROM tundish_relay`).Scan(&got)
		}
		if err != nil || got != to {
			t.Errorf("after %s, the row is for %q, with the error %v", statement, got, err)
		}
	}
}
