package lockfiles

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/activetime"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/syspath"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// The lock file of a session shows other containers that the session's name is in use. Hooks renew
// its modification time, and the waiter holds its lock (SES-18).
const sessionSuffix = ".session"

func sessionFile(name, id string) string { return name + "@" + id + sessionSuffix }

// AddSession creates the lock file of an open session. If that fails, other containers may take the
// session's name.
func (m LockFiles) AddSession(name, id string) {
	if m.server { // for a database in a file, the parent folder exists already
		_ = os.MkdirAll(syspath.Dir(m.folder), 0o700)
	}
	_ = os.Mkdir(m.folder, 0o700) // without it the next step fails
	if file, err := openLockFile(m.folder, sessionFile(name, id), os.O_CREATE); err == nil {
		_ = file.Close()
	}
}

// LockNames keeps sessions in other containers from choosing a name until release is called. A
// sandboxed command could hold this lock forever, so LockNames waits at most one second, and then
// returns without the lock.
func (m LockFiles) LockNames(ctx context.Context) (release func()) {
	_ = os.Mkdir(m.folder, 0o700) // without it the next step fails
	file, err := openLockFile(m.folder, "names", os.O_CREATE)
	if err != nil {
		return func() {}
	}
	ctx, cancel := activetime.WithTimeout(ctx, time.Second)
	defer cancel()
	filelock.Await(ctx, file)
	return func() { _ = file.Close() }
}

// RenewSession updates the modification time of a session's lock file. It reports false if the file
// is gone.
func (m LockFiles) RenewSession(name, id string) bool {
	err := m.change(sessionFile(name, id), func(root *os.Root, path string) error { return root.Chtimes(path, time.Time{}, time.Now()) })
	return !errors.Is(err, os.ErrNotExist)
}

// RemoveSession removes the lock file of a session.
func (m LockFiles) RemoveSession(name, id string) {
	_ = m.change(sessionFile(name, id), (*os.Root).Remove)
}

// change applies a file operation to a lock file, without following links out of the database's
// folder.
func (m LockFiles) change(name string, do func(root *os.Root, path string) error) error {
	root, err := os.OpenRoot(syspath.Dir(m.folder))
	if err != nil {
		return err
	}
	defer root.Close()
	return do(root, filepath.Join(filepath.Base(m.folder), win.FileName(name)))
}

// LockAsWaiter locks a session's lock file until release is called, to show that this process waits
// for the session's mail. If detectKill is true, Liveness reports the waiter as killed if it ends
// without calling release(true). That is recorded in the file's execute bit and not in its
// contents, because the file may be a link, and a write would then change another file.
func (m LockFiles) LockAsWaiter(name, id string, detectKill bool) (release func(done bool)) {
	m.AddSession(name, id)
	file, err := openLockFile(m.folder, sessionFile(name, id), 0)
	if err != nil {
		return func(bool) {}
	}
	filelock.Share(file)
	if !detectKill || !isLockFile(file) {
		return func(bool) { _ = file.Close() }
	}
	_ = file.Chmod(0o700) // on failure, a kill goes unnoticed for some minutes
	return func(done bool) {
		if done {
			_ = file.Chmod(0o600)
			m.RenewSession(name, id)
		}
		_ = file.Close()
	}
}

// isLockFile reports whether a file is regular and empty, so that changing its mode does no harm.
func isLockFile(file *os.File) bool {
	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular() && info.Size() == 0
}

// Liveness returns what the lock file of a session shows. ok is false if there is no such file.
func (m LockFiles) Liveness(name, id string) (liveness session.Liveness, ok bool) {
	file, err := openLockFile(m.folder, sessionFile(name, id), 0)
	if err != nil {
		return liveness, false
	}
	defer file.Close()
	hasWaiter := filelock.LockedByOthers(file)
	info, err := file.Stat()
	if err != nil {
		return liveness, false
	}
	return session.Liveness{HasWaiter: hasWaiter, WaiterKilled: !hasWaiter && info.Mode()&0o100 != 0, SinceLastHook: time.Since(info.ModTime())}, true
}

// Sessions returns the sessions that have a lock file, and for which wanted returns true.
func (m LockFiles) Sessions(wanted func(name, id string) bool) (all []session.Neighbor) {
	entries, _ := os.ReadDir(m.folder) // without it there are none
	for _, entry := range entries {
		rest, isSessionFile := strings.CutSuffix(entry.Name(), sessionSuffix)
		name, id, _ := strings.Cut(rest, "@")
		if !isSessionFile || inbox.CheckSubscriber(name) != nil || !wanted(name, id) {
			continue
		}
		if liveness, ok := m.Liveness(name, id); ok {
			all = append(all, session.Neighbor{Name: name, ID: id, Liveness: liveness})
		}
	}
	return all
}
