//go:build linux && (amd64 || arm64)

package interop_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// TestKilledRestoreOverDamageCanBeRepeated kills a restore over a damaged database at each call
// that changes a name. The database is the damaged one or the restored one then, with no
// log of the other, and the same command brings the backup back.
// Rules: CARE-3.6
func TestKilledRestoreOverDamageCanBeRepeated(t *testing.T) {
	short.Skip(t)
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.private()
		s.ok(b, "publish", "q", `"old"`)
		s.ok(b, "vacuum")
		s.ok(b, "backup", filepath.Join(s.dir, "b.db"))
		s.ok(b, "publish", "q", `"later"`) // in the log
		file, err := os.OpenFile(s.db, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		if err := overwritten(0).spoil(file, 0); err != nil {
			t.Fatal(err)
		}
		file.Close()
		places := 0
		for killed := true; killed; places++ {
			at, n, where := s.clone(), -1, ""
			cmd := at.command(b, "restore", filepath.Join(s.dir, "b.db"))
			code, err := (&tracer{root: at.dir, enter: func(c call) bool {
				if !slices.Contains([]string{"link", "linkat", "rename", "renameat", "renameat2"}, c.name) {
					return false
				}
				if n++; n == places {
					where = c.what(at.db)
				}
				return n == places
			}}).run(cmd)
			if err != nil {
				t.Fatal(err)
			}
			killed = code == -1
			found := at.run(b, "check")
			restored := found.code == 0 && found.stdout == "ok\n"
			if !restored && (killed && found.code != 1 || !killed) {
				t.Errorf("killed at %q: check exits %d, %q", where, found.code, found.stdout+found.stderr)
			}
			if restored && strings.Contains(at.ok(b, "list", "q"), "later") {
				t.Errorf("killed at %q: the log of the old database is applied to the new one", where)
			}
			again := at.run(b, "restore", filepath.Join(s.dir, "b.db"))
			if again.code != 0 || at.ok(b, "check") != "ok\n" || !strings.Contains(at.ok(b, "list", "q"), "old") {
				t.Errorf("killed at %q: the next restore exits %d, %q", where, again.code, again.stderr)
			}
		}
		if places < 5 {
			t.Errorf("killed at %d places only", places)
		}
	})
}

// TestRestoreOverDamageSetsALateLogAside plays a process that has begun to open the damaged database, and
// starts a new log for it after restore has moved the old one away.
// Rules: CARE-3.6
func TestRestoreOverDamageSetsALateLogAside(t *testing.T) {
	short.Skip(t)
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.private()
		s.ok(b, "publish", "q", `"old"`)
		s.ok(b, "vacuum")
		s.ok(b, "backup", filepath.Join(s.dir, "b.db"))

		leave := s.connect().close // so that nobody folds the log
		s.ok(b, "publish", "q", `"later"`)
		log, err := os.ReadFile(s.db + "-wal")
		if err != nil {
			t.Fatal(err)
		}
		leave()
		whole, err := os.ReadFile(s.db)
		if err != nil {
			t.Fatal(err)
		}
		write(t, s.db, "damaged!"+string(whole[8:]))

		started := false
		startLog := func(c call) (kill bool) {
			movesNewFile := strings.HasPrefix(c.name, "rename") && strings.Contains(c.path, ".part")
			if movesNewFile {
				write(t, s.db+"-wal", string(log))
				started = true
			}
			return false
		}
		code, err := (&tracer{root: s.dir, enter: startLog}).run(s.command(b, "restore", filepath.Join(s.dir, "b.db")))
		if err != nil || code != 0 || !started {
			t.Fatalf("restore: exit %d, %v; a log was started: %t", code, err, started)
		}

		if found := s.run(b, "check"); found.stdout != "ok\n" || strings.Contains(s.ok(b, "list", "q"), "later") {
			t.Errorf("the log of the damaged database is applied to the new one: %s", found.stderr)
		}
		if kept, _ := filepath.Glob(filepath.Join(filepath.Dir(s.db), "*.damaged.db-wal-late")); len(kept) != 1 {
			t.Errorf("the late log is kept as %q, want one file", kept)
		}
	})
}
