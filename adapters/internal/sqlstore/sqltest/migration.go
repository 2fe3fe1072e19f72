package sqltest

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltest/faultdrv"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// schema2 is a database of tundish 0.2.0, whose schema had no outbox;
// testdata/schema-2.sh made it.
//
//go:embed testdata/schema-2.db
var schema2 []byte

// writeSchema2 puts that database at a path.
func writeSchema2(t *testing.T, path string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, schema2, 0o600))
}

// migratedPlace returns a place with that database, after its migration.
func migratedPlace(t *testing.T, opener Opener) Place {
	t.Helper()
	p := NewPlace(t, opener)
	writeSchema2(t, p.path)
	store := p.store(t, new(notices).options())
	_, err := count(t.Context(), store)
	must(t, errors.Join(err, store.Close()))
	return p
}

// dumpTables reads all rows of the tables whose name begins so, or does not.
func dumpTables(ctx context.Context, t testing.TB, path, prefix string, with bool) string {
	t.Helper()
	db := openRaw(t, path)
	defer db.Close()

	read := func(query string) (lines []string) {
		rows, err := db.QueryContext(ctx, query)
		if err != nil {
			t.Fatalf("%v in %s", err, query)
		}
		defer rows.Close()
		columns, err := rows.Columns()
		for err == nil && rows.Next() {
			values, dest := make([]any, len(columns)), make([]any, len(columns))
			for i := range values {
				dest[i] = &values[i]
			}
			err = rows.Scan(dest...)
			lines = append(lines, fmt.Sprintf("%q", values))
		}
		if err := errors.Join(err, rows.Err()); err != nil {
			t.Fatalf("%v in %s", err, query)
		}
		return lines
	}

	var all strings.Builder
	for _, line := range read("SELECT name FROM sqlite_schema WHERE type = 'table' AND name <> 'sqlite_sequence' ORDER BY name") {
		name := strings.Trim(line, `[]"`)
		if strings.HasPrefix(name, prefix) != with {
			continue
		}
		if rows := read("SELECT * FROM " + name); len(rows) > 0 { // an empty table is as good as none
			fmt.Fprintf(&all, "%s\n\t%s\n", name, strings.Join(rows, "\n\t"))
		}
	}
	return all.String()
}

// dumpInbox reads all tables except those of the outbox.
func dumpInbox(t testing.TB, path string) string {
	t.Helper()
	return dumpTables(t.Context(), t, path, "outbox_", false)
}

// migratedSchema2 returns what dumpInbox must find once the database of schema 2 is migrated: the same rows, in which
// no subscription is paused.
func migratedSchema2(t *testing.T) string {
	t.Helper()
	p := NewPlace(t, nil)
	writeSchema2(t, p.path)
	p.raw(t, "ALTER TABLE subscription ADD paused INTEGER NOT NULL DEFAULT 0")
	p.raw(t, "ALTER TABLE binding ADD counts_leases INTEGER NOT NULL DEFAULT 0")
	return dumpInbox(t, p.path)
}

// testMigration opens a database of schema 2 in every way. Only what stores
// something in the outbox makes its tables.
// Rules: OUT-0.2
func testMigration(t *testing.T, opener Opener) {
	lane := outbox.Lane{Workspace: "w", Session: "s"}
	type way struct {
		open func(*sqlstore.Store) error
		want string // the parts afterwards
	}
	for name, w := range map[string]way{
		"View":   {func(s *sqlstore.Store) error { return s.View(t.Context(), func(storage.Reader) error { return nil }) }, ""},
		"Update": {func(s *sqlstore.Store) error { return s.Update(t.Context(), func(storage.Writer) error { return nil }) }, ""},
		"ViewOutbox": {func(s *sqlstore.Store) error {
			return s.ViewOutbox(t.Context(), func(storage.OutboxReader) error { return nil })
		}, ""},
		"Release": {func(s *sqlstore.Store) error { return s.Release(t.Context(), "w") }, ""},
		"UpdateLane": {func(s *sqlstore.Store) error {
			return s.UpdateLane(t.Context(), lane, func(storage.LaneWriter) error { return nil })
		}, "outbox"},
	} {
		p := NewPlace(t, opener)
		writeSchema2(t, p.path)

		store := p.store(t, new(notices).options())
		must(t, w.open(store))
		findings, err := store.Check(t.Context())
		if len(findings) > 0 || err != nil {
			t.Errorf("Check after %s: %q, %v", name, findings, err)
		}
		same(t, "the parts after "+name, partsOf(t, p.path), w.want)
		same(t, "the inbox after "+name, dumpInbox(t, p.path), migratedSchema2(t))

		entry := outbox.Entry{ID: "ob_1", WorkspaceID: "w", SessionID: "s", Status: outbox.StatusPending, Text: "hello"}
		must(t, store.UpdateLane(t.Context(), lane, func(w storage.LaneWriter) error { return w.Insert(entry) }))
		must(t, publish(t.Context(), store))
		must(t, store.Close())
		if got := p.ask(t, "SELECT text FROM outbox_entry") + p.ask(t, "SELECT MAX(id) FROM item"); got != "hello13" {
			t.Errorf("afterwards %s holds %s", name, got)
		}
	}
}

// testMigrationRace migrates in many processes at once.
// Rules: OUT-0.2, STO-3.1, STO-6.10
func testMigrationRace(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	writeSchema2(t, p.path)
	said := strings.Join(race(t, 8, "accept", p.path), "\n")

	same(t, "the entries", p.ask(t, "SELECT COUNT(*) FROM outbox_entry"), "8")
	same(t, "the inbox", dumpInbox(t, p.path), migratedSchema2(t))
	same(t, "the notices", strings.Count(said, "upgraded the database"), 1)
	same(t, "the copies", p.oldCopies(), []string{"tundish.old-schema-2.db"})
}

// testMigrationCut lets each operation of the driver fail in a migration, and also takes the files as a crash at
// that moment would leave them. In both cases, the database is unchanged or migrated whole.
// Rules: STO-6.10
func testMigrationCut(t *testing.T, f Faulty) {
	original := oldSchemaPlace(t, f.opener(), 5)
	before := original.dumpAll(t)

	for at, previous := 0, ""; ; at++ {
		p := original.clone(t)
		var crashed Place
		plan := faultdrv.New()
		plan.Arm(faultdrv.Fault{At: at, Err: errors.New("something went wrong"), Strike: func() { crashed = p.clone(t) }})
		store, err := f.open(t.Context(), plan, p.path, sqlstore.Options{})
		must(t, err)
		_, err = count(t.Context(), store)
		plan.Disarm()
		struck := plan.Struck()
		must(t, store.Close())
		if struck == "" {
			must(t, err)
			return
		}

		if len(p.oldCopies()) > 0 && p.version(t) == "5" {
			t.Errorf("%s: the failed migration has left %q", struck, p.oldCopies())
		}
		// Only an exec changes the files, so it is enough to look at them just before and after each.
		if strings.HasPrefix(struck, "exec ") || strings.HasPrefix(previous, "exec ") {
			t.Run(fmt.Sprint(at), func(t *testing.T) {
				t.Log(struck)
				requireUnchangedOrMigrated(t, p, before)
				requireUnchangedOrMigrated(t, crashed, before)
			})
		}
		previous = struck
	}
}

// migrate is the first use of the outbox in a database of schema 2.
func migrate(t *testing.T) step {
	want := migratedSchema2(t)
	return step{
		name: "migrate", first: true,
		run: func(ctx context.Context, sc *scene) error {
			return sc.store.UpdateLane(ctx, outbox.Lane{Workspace: "w", Session: "s"}, func(storage.LaneWriter) error { return nil })
		},
		verify: func(sc *scene) {
			findings, err := sc.store.Check(sc.Context())
			sc.must("check", err)
			if len(findings) > 0 || dumpInbox(sc, sc.path) != want {
				sc.fault("check finds %q in %s", findings, dumpInbox(sc, sc.path))
			}
		},
	}
}

// testUpgrade012IsMaintenance checks what makes other processes wait for a slow conversion.
// Rules: STO-6.1, STO-12.1
func testUpgrade012IsMaintenance(t *testing.T, opener Opener) {
	p := oldPlace(t, opener)
	other := p.store(t, sqlstore.Options{})
	var told notices
	var during bool
	opts := told.options()
	opts.Expressions = cutting{even{}, func() { during = other.Maintained() }}
	store := p.store(t, opts)
	_, err := count(t.Context(), store)
	must(t, err)
	if after := other.Maintained(); !during || after {
		t.Errorf("maintenance is announced during the conversion: %t, and after it: %t", during, after)
	}
	must(t, store.Close())
	must(t, other.Close())
}

// A backup that is copied into place is not in WAL mode, and there a reader keeps others from committing.
// Rules: STO-1.3
func testMigrationWaitsForAReader(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	writeSchema2(t, p.path)
	p.raw(t, "PRAGMA journal_mode = DELETE")
	reader := openRaw(t, p.path)
	_, err := reader.ExecContext(t.Context(), "BEGIN")
	must(t, err)
	var items int
	err = reader.QueryRowContext(t.Context(), "SELECT count(*) FROM item").Scan(&items)
	must(t, err)
	// Nothing signals that the store waits for the lock, so the reader ends after a while.
	time.AfterFunc(200*time.Millisecond, func() { _ = reader.Close() })

	store := p.store(t, new(notices).options())
	must(t, lane(accept("ob_1"))(t.Context(), store))
	must(t, store.Close())
	if got := p.ask(t, "SELECT count(*) FROM outbox_entry"); got != "1" {
		t.Errorf("the outbox has %s entries, want 1", got)
	}
}
