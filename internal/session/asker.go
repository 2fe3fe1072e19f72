package session

import (
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Commands that wait, and pages, each hold a lock on an empty file: a mark. Unlike a process
// id, a lock means the same in every PID namespace. Marks are next to the database, where
// sandboxed commands can write, so nothing there is trusted (SES-2).

const askerEnding = ".asks"

// Ask records that a command of an agent waits for an answer, until release is called or the
// process ends. If that fails, nothing is recorded. Then the answer to a command that was
// killed comes later.
func (r *Registry) Ask(from string) (release func()) { return hold(Folder(r.local), from+askerEnding) }

// MayAsk reports whether a command of an agent may wait for an answer. With a database on a
// server, it may run on another machine.
func (r *Registry) MayAsk(agent string) bool {
	locked, known := held(Folder(r.local), agent+askerEnding)
	return locked || !known || r.server
}

// asks reports whether a command of an agent on this machine waits for an answer now.
func (r *Registry) asks(agent string) bool {
	locked, _ := held(Folder(r.local), agent+askerEnding)
	return locked
}

// Await records which question a command waits for, once that has an id. Without an answer,
// the mark stays and says that nobody waits any more.
func (r *Registry) Await(question int64) (release func(answered bool)) {
	folder := Folder(r.local)
	unlock := hold(folder, questionMark(question))
	return func(answered bool) {
		unlock()
		if root, err := os.OpenRoot(filepath.Dir(folder)); err == nil {
			if answered {
				_ = root.Remove(filepath.Join(filepath.Base(folder), questionMark(question))) // or else it stays
			}
			_ = root.Close()
		}
	}
}

func questionMark(id int64) string { return strconv.FormatInt(id, 10) + ".question" }

// MayWaitFor reports whether a command may still wait for the answer to a question. It is false
// if that was asked on this machine, and the command has ended.
func (r *Registry) MayWaitFor(q inbox.Question) bool {
	locked, known := held(Folder(r.local), questionMark(q.ID))
	return locked || !known && r.MayAsk(q.From)
}

// Used reports whether sessions have used the database, so that a sandbox may write its folder.
func (r *Registry) Used() bool {
	_, err := os.Stat(r.folder)
	return err == nil
}

// hold locks a mark until release is called or the process ends. Others can hold it too.
// Nobody removes an agent's mark, because another command may have just opened it.
func hold(folder, name string) (release func()) {
	_ = os.MkdirAll(folder, 0o700) // which follows no dangling link; without it the next step fails
	file, err := openMark(folder, name, os.O_CREATE)
	if err != nil {
		return func() {}
	}
	share(file)
	return func() { _ = file.Close() }
}

// held reports whether a process holds a mark. known is false if the mark cannot be opened.
func held(folder, name string) (locked, known bool) {
	file, err := openMark(folder, name, 0)
	if err != nil {
		return false, false
	}
	defer file.Close()
	return shared(file), true
}

// openMark follows no link out of the database's folder, and does not block on a named pipe.
func openMark(folder, name string, flag int) (*os.File, error) {
	root, err := os.OpenRoot(filepath.Dir(folder))
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	return root.OpenFile(filepath.Join(filepath.Base(folder), name), flag|os.O_RDONLY|syscall.O_NONBLOCK, 0o600)
}
