package lockfiles

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// A session's mark tells other containers that its name is in use. Hooks renew its time. A waiter
// holds its lock (SES-18).
const sessionSuffix = ".session"

func sessionFile(name, id string) string { return name + "@" + id + sessionSuffix }

// AddSession marks a session as open. If that fails, other containers may take its name.
func (m LockFiles) AddSession(name, id string) {
	if m.server { // the folder of a file is made with the database
		_ = os.MkdirAll(filepath.Dir(m.folder), 0o700)
	}
	_ = os.Mkdir(m.folder, 0o700) // without it the next step fails
	if file, err := openLockFile(m.folder, sessionFile(name, id), os.O_CREATE); err == nil {
		_ = file.Close()
	}
}

// LockNames keeps other containers from choosing a name until release is called. A sandbox could
// hold that lock for good, so it goes on without it after a second.
func (m LockFiles) LockNames(ctx context.Context) (release func()) {
	_ = os.Mkdir(m.folder, 0o700) // without it the next step fails
	file, err := openLockFile(m.folder, "names", os.O_CREATE)
	if err != nil {
		return func() {}
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	filelock.Await(ctx, file)
	return func() { _ = file.Close() }
}

// RenewSession shows that a session is in use, and reports false if its mark is gone.
func (m LockFiles) RenewSession(name, id string) bool {
	err := m.change(sessionFile(name, id), func(root *os.Root, path string) error { return root.Chtimes(path, time.Time{}, time.Now()) })
	return !errors.Is(err, os.ErrNotExist)
}

// RemoveSession takes away the mark of a session.
func (m LockFiles) RemoveSession(name, id string) {
	_ = m.change(sessionFile(name, id), (*os.Root).Remove)
}

func (m LockFiles) change(name string, do func(root *os.Root, path string) error) error {
	root, err := os.OpenRoot(filepath.Dir(m.folder))
	if err != nil {
		return err
	}
	defer root.Close()
	return do(root, filepath.Join(filepath.Base(m.folder), win.FileName(name)))
}

// LockAsWaiter shows that this process waits for the mail of a session, until release is called. A
// lasting waiter counts as killed unless it is done. That is a bit of the mark's mode: a write could
// reach another file through a link.
func (m LockFiles) LockAsWaiter(name, id string, lasting bool) (release func(done bool)) {
	m.AddSession(name, id)
	file, err := openLockFile(m.folder, sessionFile(name, id), 0)
	if err != nil {
		return func(bool) {}
	}
	filelock.Share(file)
	if !lasting || !isLockFile(file) {
		return func(bool) { _ = file.Close() }
	}
	_ = file.Chmod(0o700) // or else its end goes unnoticed for some minutes
	return func(done bool) {
		if done {
			_ = file.Chmod(0o600)
			m.RenewSession(name, id)
		}
		_ = file.Close()
	}
}

func isLockFile(file *os.File) bool {
	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular() && info.Size() == 0
}

// Liveness returns what the mark of a session tells. Ok is false if it has none.
func (m LockFiles) Liveness(name, id string) (liveness session.Liveness, ok bool) {
	file, err := openLockFile(m.folder, sessionFile(name, id), 0)
	if err != nil {
		return liveness, false
	}
	defer file.Close()
	listens := filelock.Shared(file)
	info, err := file.Stat()
	if err != nil {
		return liveness, false
	}
	return session.Liveness{HasWaiter: listens, WaiterKilled: !listens && info.Mode()&0o100 != 0, SinceLastHook: time.Since(info.ModTime())}, true
}

// Sessions returns the marked sessions whose ids are wanted.
func (m LockFiles) Sessions(wanted func(name, id string) bool) (all []session.Neighbor) {
	entries, _ := os.ReadDir(m.folder) // without it there are none
	for _, entry := range entries {
		rest, marked := strings.CutSuffix(entry.Name(), sessionSuffix)
		name, id, _ := strings.Cut(rest, "@")
		if !marked || inbox.CheckSubscriber(name) != nil || !wanted(name, id) {
			continue
		}
		if liveness, ok := m.Liveness(name, id); ok {
			all = append(all, session.Neighbor{Name: name, ID: id, Liveness: liveness})
		}
	}
	return all
}
