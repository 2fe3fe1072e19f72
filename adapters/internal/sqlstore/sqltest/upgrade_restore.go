package sqltest

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/domain"
)

// Rules: STO-6.15
func testBackupOfOldFile(t *testing.T, opener Opener) {
	sending := oldSchemaPlace(t, opener, 5)
	sending.raw(t, oldPrompt+oldLaneLease(time.Hour))

	for _, c := range []struct {
		place Place
		items int64
	}{{oldPlace(t, opener), 10}, {oldSchemaPlace(t, opener, 2), 3}, {sending, 3}} {
		p := c.place
		before, backup := p.dumpAll(t), p.another("b.db")
		store := p.store(t, sqlstore.Options{})
		done, err := store.Backup(t.Context(), backup.path, false)
		must(t, errors.Join(err, store.Close()))

		same(t, "the items", done.Items, c.items)
		same(t, "the database", p.dumpAll(t), before)
		same(t, "the backup", backup.dumpAll(t), before)
		same(t, "the copies", p.oldCopies(), []string(nil))
	}
}

// testRestoreOldSchema restores backups that have fewer or more parts than the database. The lease in a backup
// belongs to no running worker.
// Rules: CARE-3.5, STO-6.12
func testRestoreOldSchema(t *testing.T, opener Opener) {
	for version, parts := range map[int64]string{2: "lines failures", 4: "outbox times lines failures"} {
		p, backup := NewPlace(t, opener), oldSchemaPlace(t, opener, version)
		wantHeld := int64(0)
		if version == 4 {
			backup.raw(t, oldPrompt+oldLaneLease(time.Hour))
			wantHeld = 1
		}
		before := snapshot(t, backup.path)

		store := p.store(t, sqlstore.Options{})
		publishN(t, store, 5)
		must(t, store.Update(t.Context(), createLines))
		done, err := store.Restore(t.Context(), backup.path, held())
		must(t, err)
		requireOldRows(t, store)
		requireSound(t, store)
		must(t, store.Close())

		same(t, "the parked workspaces", done.Held, wantHeld)
		same(t, "the parts", partsOf(t, p.path), parts)
		same(t, "the backup is unchanged", snapshot(t, backup.path) == before, true)
		same(t, "the files", ignore(t)(filepath.Glob(filepath.Join(filepath.Dir(p.path), "*"))), []string{done.Kept, p.path})
	}
}

// oldDamage returns kinds of damage that stop the migration of schema 4, by what Check then says.
func oldDamage(t *testing.T) map[string]func(Place) {
	return map[string]func(Place){
		"the table counter is missing":      func(p Place) { p.raw(t, "DROP TABLE counter") },
		"the table outbox_entry is missing": func(p Place) { p.raw(t, "DROP TABLE outbox_entry") },
		"the file is damaged": func(p Place) {
			p.overwritePage(t, "SELECT rootpage FROM sqlite_schema WHERE name = 'counter'")
		},
	}
}

// Rules: CARE-3.5, CARE-3.6
func testRestoreOverOldSchema(t *testing.T, opener Opener) {
	backup := oldSchemaPlace(t, opener, 2)
	restore := func(p Place) (isDamaged bool) {
		store := p.store(t, new(notices).options())
		done, err := store.Restore(t.Context(), backup.path, held())
		must(t, err)
		requireOldRows(t, store)
		requireSound(t, store)
		must(t, store.Close())
		return done.Damaged
	}

	sound := oldSchemaPlace(t, opener, 4)
	sound.raw(t, oldPrompt+oldState("later", 1, "{}", 0)+oldState("failure/paused/jobs", 1, "{}", 0))
	before := sound.dumpAll(t)
	same(t, "a sound database counts as damaged", restore(sound), false)
	same(t, "the prompts", sound.ask(t, "SELECT COUNT(*) FROM outbox_entry"), "0")
	same(t, "the copy", sound.oldCopy(4).dumpAll(t), before)

	for name, damage := range oldDamage(t) {
		p := oldSchemaPlace(t, opener, 4)
		damage(p)
		same(t, "counts as damaged: "+name, restore(p), true)
		kept := Place{opener, strings.TrimSuffix(p.path, ".db") + ".damaged.db"}
		same(t, "the version of the damaged file", kept.version(t), "4")
	}
}

// Rules: CARE-3.5, STO-6.10
func testCheckOfDamagedOldFile(t *testing.T, opener Opener) {
	for want, damage := range oldDamage(t) {
		p := oldSchemaPlace(t, opener, 4)
		damage(p)
		if findings, err := check(t.Context(), p); err != nil || !strings.Contains(strings.Join(findings, "\n"), want) {
			t.Errorf("Check finds %q, %v; want %q", findings, err, want)
		}
		if err := p.readOnce(t); domain.CodeOf(err) != domain.Corrupt || !strings.Contains(err.Error(), "restore a backup") {
			t.Errorf("%s: reading gives %v", want, err)
		}
		same(t, "the version", p.version(t), "4")

		store := NewPlace(t, opener).store(t, sqlstore.Options{})
		if _, err := store.Restore(t.Context(), p.path, held()); domain.CodeOf(err) != domain.Corrupt {
			t.Errorf("%s: restoring it gives %v", want, err)
		}
		must(t, store.Close())
	}
}
