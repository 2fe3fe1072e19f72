//go:build linux

package interop_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// person is a user of the machine with a group of the same number, and perhaps in
// another one.
type person struct {
	uid    uint32
	groups []uint32
}

// run runs a command of b as this person, with the narrowest umask.
func (p person) run(s *site, b binary, args ...string) string {
	s.t.Helper()
	cmd := s.shell(b, `umask 077; exec "$@"`, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: p.uid, Gid: p.uid, Groups: p.groups}}
	return s.expect(cmd)
}

// newSharedSite is a site that every user can reach, with the database of one of them.
// Only root can make it.
func newSharedSite(t *testing.T, b binary, owner person) *site {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("only root can become other users")
	}
	s := newSite(t)
	for _, dir := range []string{filepath.Dir(b.path), filepath.Dir(s.dir), s.dir} {
		if err := os.Chmod(dir, 0o711); err != nil {
			t.Fatal(err)
		}
	}
	must(t, os.Chmod(s.config, 0o644))
	must(t, os.MkdirAll(filepath.Dir(s.db), 0o711))
	must(t, os.Chown(filepath.Dir(s.db), int(owner.uid), int(owner.uid)))
	owner.run(s, b, "publish", "q", `"first"`)
	owner.run(s, b, "subscribe", "s", "--as", "w", "--queue", "q")
	return s
}

// alone removes the log and the lock file, as a process does that leaves last.
func (s *site) alone(b binary) {
	s.t.Helper()
	s.ok(b, "vacuum")
	for _, path := range []string{s.db + "-wal", s.db + "-shm"} {
		if err := os.Remove(path); err != nil && !os.IsNotExist(err) {
			s.t.Fatal(err)
		}
	}
}

// owned describes who may do what with the files of a database.
func owned(t *testing.T, path string) string {
	t.Helper()
	var all []string
	for _, suffix := range []string{"", "-wal", "-shm"} {
		info, err := os.Stat(path + suffix)
		must(t, err)
		stat := info.Sys().(*syscall.Stat_t)
		all = append(all, fmt.Sprintf("%d:%d %04o", stat.Uid, stat.Gid, info.Mode().Perm()))
	}
	return strings.Join(all, ", ")
}

// Root may use the database of a user, who can then go on.
// Rules: STO-2.3
func TestRootLeavesTheDatabaseToItsOwner(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		owner := person{uid: 20_001}
		s := newSharedSite(t, b, owner)
		s.alone(b)
		s.ok(b, "publish", "q", `"by root"`)
		s.ok(b, leavesLog()...)
		if got, want := owned(t, s.db), "20001:20001 0600, 20001:20001 0600, 20001:20001 0600"; got != want {
			t.Errorf("owners and modes are %s, want %s", got, want)
		}
		if got := id(t, owner.run(s, b, "publish", "q", `"by the owner"`)); got != 3 {
			t.Errorf("the owner's item is %d", got)
		}
	})
}

// Members of a group that shares the database can all go on after each other,
// also where the folder doesn't pass on its group.
// Rules: STO-2.3
func TestAGroupSharesTheDatabase(t *testing.T) {
	const team = 20_100
	onEach(t, func(t *testing.T, b binary) {
		one, two := person{20_001, []uint32{team}}, person{20_002, []uint32{team}}
		s := newSharedSite(t, b, one)
		must(t, os.Chown(filepath.Dir(s.db), 20_001, team))
		must(t, os.Chmod(filepath.Dir(s.db), 0o770))
		s.alone(b)
		must(t, os.Chown(s.db, 20_001, team))
		must(t, os.Chmod(s.db, 0o660))
		for n, turn := range []person{two, one, two} {
			if got := id(t, turn.run(s, b, "publish", "q", "1")); got != int64(n)+2 {
				t.Errorf("item %d of user %d is %d", n, turn.uid, got)
			}
			turn.run(s, b, leavesLog()...)
			if n == 0 && !strings.HasSuffix(owned(t, s.db), fmt.Sprintf("20002:%[1]d 0660, 20002:%[1]d 0660", team)) {
				t.Errorf("owners and modes are %s", owned(t, s.db))
			}
		}
	})
}

// Root may make the database of a user, and the folders above it.
// Rules: STO-2.4
func TestRootMakesTheDatabaseOfAUser(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		owner := person{uid: 20_001}
		s := newSharedSite(t, b, owner)
		s = s.at(filepath.Join(filepath.Dir(s.db), "new", "folder", "t.db"))
		s.ok(b, "publish", "q", `"by root"`)
		if got := id(t, owner.run(s, b, "publish", "q", `"by the owner"`)); got != 2 {
			t.Errorf("the owner's item is %d", got)
		}
	})
}
