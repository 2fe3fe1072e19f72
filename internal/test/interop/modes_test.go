//go:build unix

package interop_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func modes(t *testing.T, paths ...string) []fs.FileMode {
	t.Helper()
	var all []fs.FileMode
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, info.Mode().Perm())
	}
	return all
}

// leavesLog is a pull with a deadline, which leaves the log and the lock file to others.
func leavesLog() []string { return []string{"pull", "s", "--as", "w", "--timeout", "20s"} }

// Whatever the umask, folders are 0700 and files 0600.
// Rules: STO-2.1
func TestNewFilesArePrivateWhateverTheUmask(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		for _, umask := range []string{"0", "022", "077"} {
			s := newSite(t)
			for _, args := range [][]string{
				{"publish", "q", "1"}, {"subscribe", "s", "--as", "w", "--queue", "q"}, leavesLog(),
			} {
				s.expect(s.shell(b, `umask `+umask+`; exec "$@"`, args...))
			}
			folders := modes(t, filepath.Dir(s.db), filepath.Dir(filepath.Dir(s.db)))
			files := modes(t, s.db, s.db+"-wal", s.db+"-shm")
			for i, mode := range append(folders, files...) {
				if want := []fs.FileMode{0o700, 0o700, 0o600, 0o600, 0o600}[i]; mode != want {
					t.Errorf("umask %s: mode %d of five is %04o, want %04o", umask, i+1, mode, want)
				}
			}
			if out := s.ok(b, "check"); out != "ok\n" {
				t.Errorf("check printed %q", out)
			}
		}
	})
}

// Wider modes that are there already are left, and check warns.
// Rules: STO-2.2
func TestWiderModesAreLeftAndWarnedOf(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "publish", "q", "1")
		for path, mode := range map[string]fs.FileMode{filepath.Dir(s.db): 0o755, s.db: 0o644} {
			if err := os.Chmod(path, mode); err != nil {
				t.Fatal(err)
			}
		}
		s.ok(b, "publish", "q", "2")
		r := s.run(b, "check")
		if r.code != 0 || r.stdout != "ok\n" {
			t.Errorf("check: %+v", r)
		}
		for _, want := range []string{filepath.Dir(s.db), s.db, "0755", "0644", "0700", "0600"} {
			if !strings.Contains(r.stderr, want) {
				t.Errorf("check does not say %s: %q", want, r.stderr)
			}
		}
		if got := modes(t, filepath.Dir(s.db), s.db); got[0] != 0o755 || got[1] != 0o644 {
			t.Errorf("the modes are now %04o", got)
		}
	})
}

// A folder that passes on its group shares the database on purpose.
// Rules: STO-2.5
func TestAFolderOfAGroupIsNoProblem(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := clinic(t, b)
		for path, mode := range map[string]fs.FileMode{filepath.Dir(s.db): 0o770 | fs.ModeSetgid, s.db: 0o660} {
			if err := os.Chmod(path, mode); err != nil {
				t.Fatal(err)
			}
		}
		s.healthy(b)
		if err := os.Chmod(s.db, 0o664); err != nil {
			t.Fatal(err)
		}
		if r := s.run(b, "check"); !strings.Contains(r.stderr, "chmod 0660") {
			t.Errorf("check says of a file that everybody can read: %q", r.stderr)
		}
	})
}
