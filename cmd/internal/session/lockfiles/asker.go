// Package lockfiles shows which processes are alive: commands that wait for a reply, open web
// pages, and the waiters of sessions. Each holds a lock on a file, because a lock, unlike a process
// id, means the same in every container. The files are next to the database, where sandboxed
// commands can write, so their contents are never trusted (SES-2). Start with [LockFiles] in
// asker.go.
package lockfiles

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/syspath"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// LockFiles is the folder with the lock files of one database.
type LockFiles struct {
	folder string
	server bool // other machines use the database too
}

// Beside returns the lock files of the database at the path local, which are in a folder next to
// it. If server is true, the database is on a server, and local is a path on this machine that
// identifies it.
func Beside(local string, server bool) LockFiles { return LockFiles{local + "-wake", server} }

const askerSuffix = ".asks"

// LockAsAsker takes the lock which shows that a command of the agent from is waiting for a reply.
// It holds the lock until release is called or the process ends. If locking fails, the only effect
// is that the reply to a killed command is delivered later.
func (m LockFiles) LockAsAsker(from string) (release func()) { return lock(m.folder, from+askerSuffix) }

// MayAsk reports whether a command of an agent may be waiting for a reply. With a database on a
// server it is always true, because the command may run on another machine.
func (m LockFiles) MayAsk(agent string) bool {
	locked, known := isLocked(m.folder, agent+askerSuffix)
	return locked || !known || m.server
}

// IsAsking reports whether a command of an agent on this machine is waiting for a reply now.
func (m LockFiles) IsAsking(agent string) bool {
	locked, _ := isLocked(m.folder, agent+askerSuffix)
	return locked
}

// LockQuestion takes the lock which shows that a command is waiting for the reply to one question.
// release(true) removes the lock file. release(false) leaves it unlocked, to show that no command
// waits any more. Such a file is removed by RemoveQuestion, or once it is a week old.
func (m LockFiles) LockQuestion(question int64) (release func(answered bool)) {
	m.removeOldQuestions()
	unlock := lock(m.folder, questionFile(question))
	return func(answered bool) {
		unlock()
		if answered {
			m.RemoveQuestion(question)
		}
	}
}

// RemoveQuestion removes the lock file of an answered question, if there is one.
func (m LockFiles) RemoveQuestion(question int64) {
	_ = m.change(questionFile(question), (*os.Root).Remove) // on failure, it is removed when it is old
}

// removeOldQuestions removes the unlocked files of questions that are over a week old. Those were
// never answered, or were answered on another machine.
func (m LockFiles) removeOldQuestions() {
	entries, _ := os.ReadDir(m.folder) // without it there are none
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), questionSuffix) {
			continue
		}
		if info, err := entry.Info(); err != nil || time.Since(info.ModTime()) < session.Week {
			continue
		}
		if locked, _ := isLocked(m.folder, entry.Name()); !locked {
			_ = m.change(entry.Name(), (*os.Root).Remove) // on failure, the next question tries again
		}
	}
}

const questionSuffix = ".question"

func questionFile(id int64) string { return strconv.FormatInt(id, 10) + questionSuffix }

// MayWaitFor reports whether a command may still be waiting for the reply to a question. It is
// false if the question was asked on this machine, and the command has ended.
func (m LockFiles) MayWaitFor(q inbox.Question) bool {
	locked, known := isLocked(m.folder, questionFile(q.ID))
	return locked || !known && m.MayAsk(q.From)
}

// lock takes a shared lock on a file, creating it if necessary, until release is called or the
// process ends. release does not remove the file, because another command of the same agent may
// just have opened it.
func lock(folder, name string) (release func()) {
	_ = os.MkdirAll(folder, 0o700) // this follows no dangling link; on failure, the open fails too
	file, err := openLockFile(folder, name, os.O_CREATE)
	if err != nil {
		return func() {}
	}
	filelock.Share(file)
	return func() { _ = file.Close() }
}

// isLocked reports whether any process holds the lock of a file. known is false if the file cannot
// be opened.
func isLocked(folder, name string) (locked, known bool) {
	file, err := openLockFile(folder, name, 0)
	if err != nil {
		return false, false
	}
	defer file.Close()
	return filelock.LockedByOthers(file), true
}

// openLockFile opens a file for locking. It follows no link out of the database's folder, and does
// not block on a named pipe.
func openLockFile(folder, name string, flag int) (*os.File, error) {
	root, err := os.OpenRoot(syspath.Dir(folder))
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	return root.OpenFile(filepath.Join(filepath.Base(folder), win.FileName(name)), flag|os.O_RDONLY|syscall.O_NONBLOCK, 0o600)
}
