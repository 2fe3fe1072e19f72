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
