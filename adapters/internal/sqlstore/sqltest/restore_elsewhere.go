package sqltest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// testRestoreSkipsIDs restores an hour-old backup with one item over databases that cannot know the
// last ids, and over one that does.
// Rules: CARE-3.3, CARE-3.9
func testRestoreSkipsIDs(t *testing.T, opener Opener) {
	const skip = 10_000_000 + 3_600_000
	add := func(store storage.Store, item inbox.Item) (id int64) {
		must(t, store.Update(t.Context(), func(w storage.Writer) (err error) {
			id, err = w.Insert(item)
			return err
		}))
		return id
	}
	saved := inbox.Item{Queue: "q", Payload: []byte("1"), CreatedAt: 1000}
	p := NewPlace(t, opener)
	backup := p.store(t, sqlstore.Options{})
	add(backup, saved)
	must(t, backup.Close())

	for name, c := range map[string]struct {
		items []inbox.Item
		skip  int64
	}{
		"the same item":   {[]inbox.Item{saved}, 0},
		"no database":     {nil, skip},
		"another queue":   {[]inbox.Item{{Queue: "r", Payload: []byte("1"), CreatedAt: 1000}}, skip},
		"another payload": {[]inbox.Item{{Queue: "q", Payload: []byte("2"), CreatedAt: 1000}}, skip},
		"another time":    {[]inbox.Item{{Queue: "q", Payload: []byte("1"), CreatedAt: 2000}}, skip},
	} {
		store := p.another(name).store(t, sqlstore.Options{})
		for _, item := range c.items {
			add(store, item)
		}
		_, err := store.Restore(t.Context(), p.path, outbox.Hold{Since: time.Unix(saved.CreatedAt, 0).Add(time.Hour)})
		must(t, err)
		_, err = store.Vacuum(t.Context()) // it must keep the sequence of a table that does not exist yet
		must(t, err)
		number, err := schedule(t.Context(), store)
		must(t, err)
		if id := add(store, saved); id != c.skip+2 || number != c.skip+1 {
			t.Errorf("%s: the next item is %d and the next scheduled message %d, want a skip of %d", name, id, number, c.skip)
		}
		must(t, store.Close())
	}
}

// testRestoreBesideOtherTables restores where each side has a table that the other lacks. The
// replicator has even found the file before tundish.
// Rules: CARE-3.11
func testRestoreBesideOtherTables(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	backup := p.store(t, sqlstore.Options{})
	publishN(t, backup, 2)
	must(t, backup.Close())
	p.raw(t, `CREATE TABLE "schema migrations" (version)`)

	replicated := p.another("replicated.db")
	must(t, os.WriteFile(replicated.path, nil, 0o600))
	replicated.raw(t, "CREATE TABLE _litestream_seq (id INTEGER PRIMARY KEY, seq INTEGER); INSERT INTO _litestream_seq VALUES (1, 7)")
	store := replicated.store(t, sqlstore.Options{})
	done, err := store.Restore(t.Context(), p.path, held())
	must(t, errors.Join(err, store.Close()))
	if seq := replicated.ask(t, "SELECT seq FROM _litestream_seq"); done.Items != 2 || done.Kept != "" || seq != "7" {
		t.Errorf("got %+v, and the replicator's row has %s", done, seq)
	}
}

// Rules: CARE-3.6
func testRestoreOverMissingTable(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	store := p.store(t, sqlstore.Options{})
	publishN(t, store, 2)
	_, err := store.Backup(t.Context(), p.beside("b.db"), false)
	must(t, err)
	p.raw(t, "DROP TABLE lease")
	done, err := store.Restore(t.Context(), p.beside("b.db"), held())
	must(t, errors.Join(err, store.Close()))
	if findings, err := check(t.Context(), p); !done.Damaged || err != nil || len(findings) > 0 {
		t.Errorf("got %+v, and check finds %q, %v", done, findings, err)
	}
}

// Rules: CARE-9.3
func testWithoutTempFolder(t *testing.T, opener Opener) {
	path := NewPlace(t, opener).path
	must(t, os.Mkdir(filepath.Dir(path), 0o700))
	stdout, stderr, err := begin(t, "confined", path, withMounts).end()
	if strings.Contains(stdout, "no mount") {
		t.Skip(stdout)
	}
	if err != nil {
		t.Errorf("%v: %s", err, stderr)
	}
}

// maintainLargeDatabase restores and compacts more data than SQLite keeps in memory.
func maintainLargeDatabase(ctx context.Context, store *sqlstore.Store) error {
	if err := insert(ctx, store, `"`+strings.Repeat("x", 6<<20)+`"`); err != nil {
		return err
	}
	backup := store.Path() + ".copy"
	_, backupErr := store.Backup(ctx, backup, false)
	_, restoreErr := store.Restore(ctx, backup, held())
	_, vacuumErr := store.Vacuum(ctx)
	return errors.Join(backupErr, restoreErr, vacuumErr)
}
