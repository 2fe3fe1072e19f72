package sqltest

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/internal/lib/migration"
)

// overwritePage damages the page whose number the query returns, in a database of oldSchemaPlace.
func (p Place) overwritePage(t *testing.T, query string) {
	t.Helper()
	page, err := strconv.Atoi(p.ask(t, query))
	must(t, err)
	content, err := os.ReadFile(p.path)
	must(t, err)
	const pageBytes = 2048
	copy(content[(page-1)*pageBytes:], bytes.Repeat([]byte{0xa5}, pageBytes))
	must(t, os.WriteFile(p.path, content, 0o600))
}

// requireMigratedWithSamePages demands that a store can migrate and use a database of schema 4, and that the copy
// differs from the old file only in its header.
func requireMigratedWithSamePages(t *testing.T, p Place) {
	t.Helper()
	before := ignore(t)(os.ReadFile(p.path)).([]byte)
	store := p.store(t, new(notices).options())
	defer store.Close()
	requireOldRows(t, store)
	must(t, publish(t.Context(), store))

	const headerBytes = 100
	kept := ignore(t)(os.ReadFile(p.oldCopy(4).path)).([]byte)
	same(t, "the copy has the old pages", bytes.Equal(kept[headerBytes:], before[headerBytes:]), true)
}

// Rules: STO-6.17
func testUpgradeDamagedItem(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 4)
	p.raw(t, "UPDATE item SET payload = json_quote(hex(zeroblob(400000))) WHERE id = 1") // the copy takes several steps
	p.overwritePage(t, "SELECT page_count - 10 FROM pragma_page_count")                  // an overflow page of that item
	requireMigratedWithSamePages(t, p)

	if findings, err := check(t.Context(), p); err != nil || !strings.Contains(strings.Join(findings, "\n"), "the file is damaged") {
		t.Errorf("Check finds %q, %v; want the damage", findings, err)
	}
}

// Rules: STO-6.17
func testUpgradeUnknownCollation(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 4)
	// The drivers register collations in different ways, so the index gets its collation afterwards.
	p.raw(t, `
CREATE TABLE app_customer (name TEXT); INSERT INTO app_customer VALUES ('ann'), ('Bob');
CREATE INDEX app_by_name ON app_customer (name COLLATE NOCASE);
PRAGMA writable_schema = ON;
UPDATE sqlite_schema SET sql = replace(sql, 'NOCASE', 'app_order') WHERE name = 'app_by_name'`)
	requireMigratedWithSamePages(t, p)

	same(t, "the index", p.ask(t, "SELECT sql FROM sqlite_schema WHERE name = 'app_by_name'"),
		"CREATE INDEX app_by_name ON app_customer (name COLLATE app_order)")
}

// Rules: STO-6.10
func testUpgradeCopyStandsAlone(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 4)
	running := openRaw(t, p.path) // while it is open, its commit stays in the log
	defer running.Close()
	_, err := running.ExecContext(t.Context(), oldState("latest", 1, "{}", 0))
	must(t, err)
	before, kept := p.dumpAll(t), p.oldCopy(4)
	must(t, p.readOnce(t))

	same(t, "the files of the copy", ignore(t)(filepath.Glob(filepath.Join(filepath.Dir(p.path), "*.*.*"))), []string{kept.path})
	same(t, "the copy", kept.dumpAll(t), before)
	same(t, "its journal mode", kept.ask(t, "PRAGMA journal_mode"), "delete")
}

// watchedContext calls look whenever a store asks whether its context has ended.
type watchedContext struct {
	context.Context
	look func()
}

// Err implements [context.Context].
func (c watchedContext) Err() error {
	c.look()
	return c.Context.Err()
}

// Rules: STO-6.13
func testUpgradeCopyInterrupted(t *testing.T, opener Opener) {
	const payloadBytes = 5_000_000 // more than SQLite's cache holds, so the copy grows before its commit
	p := oldSchemaPlace(t, opener, 4)
	p.raw(t, "UPDATE item SET payload = json_quote(hex(zeroblob("+strconv.Itoa(payloadBytes/2)+"))) WHERE id = 1")
	before := p.dumpAll(t)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var copied atomic.Int64
	cancelOnceCopying := func() {
		paths, _ := filepath.Glob(p.path + ".*.part")
		for _, path := range paths {
			if info, err := os.Stat(path); err == nil && info.Size() > 0 {
				copied.Store(info.Size())
				cancel()
			}
		}
	}
	store := p.store(t, sqlstore.Options{})
	_, err := count(watchedContext{ctx, cancelOnceCopying}, store)
	must(t, store.Close())

	requirePending(t, p, before, err, migration.OutOfTime, " check")
	if copied.Load() >= payloadBytes {
		t.Errorf("the copy went on to %d bytes", copied.Load())
	}
}
