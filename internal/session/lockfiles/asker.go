// Package lockfiles lets commands that wait, pages and waiters each hold a lock on a file: a mark.
// Unlike a process id, a lock means the same in every container. Marks are next to the database,
// where sandboxed commands can write, so nothing there is trusted (SES-2).
package lockfiles

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// LockFiles are those of one database.
type LockFiles struct {
	folder string
	server bool // other machines use the database too
}

// Beside returns the marks beside a database, or beside the local path named after its server.
func Beside(local string, server bool) LockFiles { return LockFiles{local + "-wake", server} }

const askerSuffix = ".asks"

// LockAsAsker records that a command of an agent waits for an answer, until release is called or the
// process ends. If that fails, nothing is recorded. Then the answer to a command that was
// killed comes later.
func (m LockFiles) LockAsAsker(from string) (release func()) { return lock(m.folder, from+askerSuffix) }

// MayAsk reports whether a command of an agent may wait for an answer. With a database on a
// server, it may run on another machine.
func (m LockFiles) MayAsk(agent string) bool {
	locked, known := isLocked(m.folder, agent+askerSuffix)
	return locked || !known || m.server
}

// IsAsking reports whether a command of an agent on this machine waits for an answer now.
func (m LockFiles) IsAsking(agent string) bool {
	locked, _ := isLocked(m.folder, agent+askerSuffix)
	return locked
}

// LockQuestion records which question a command waits for, once that has an id. Without an answer,
// the mark stays and says that nobody waits any more, until Answered is called or it is old.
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

// RemoveQuestion removes the mark of a question, if it has one.
func (m LockFiles) RemoveQuestion(question int64) {
	_ = m.change(questionFile(question), (*os.Root).Remove) // or else it goes when it is old
}

// removeOldQuestions removes the marks of questions that nobody has answered for a week, or that
// were answered on another machine.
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
			_ = m.change(entry.Name(), (*os.Root).Remove) // or else at the next question
		}
	}
}

const questionSuffix = ".question"

func questionFile(id int64) string { return strconv.FormatInt(id, 10) + questionSuffix }

// MayWaitFor reports whether a command may still wait for the answer to a question. It is false
// if that was asked on this machine, and the command has ended.
func (m LockFiles) MayWaitFor(q inbox.Question) bool {
	locked, known := isLocked(m.folder, questionFile(q.ID))
	return locked || !known && m.MayAsk(q.From)
}

// lock locks a mark until release is called or the process ends. Others can hold it too.
// Nobody removes an agent's mark, because another command may have just opened it.
func lock(folder, name string) (release func()) {
	_ = os.MkdirAll(folder, 0o700) // which follows no dangling link; without it the next step fails
	file, err := openLockFile(folder, name, os.O_CREATE)
	if err != nil {
		return func() {}
	}
	filelock.Share(file)
	return func() { _ = file.Close() }
}

// isLocked reports whether a process holds a mark. known is false if the mark cannot be opened.
func isLocked(folder, name string) (locked, known bool) {
	file, err := openLockFile(folder, name, 0)
	if err != nil {
		return false, false
	}
	defer file.Close()
	return filelock.Shared(file), true
}

// openLockFile follows no link out of the database's folder, and does not block on a named pipe.
func openLockFile(folder, name string, flag int) (*os.File, error) {
	root, err := os.OpenRoot(filepath.Dir(folder))
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	return root.OpenFile(filepath.Join(filepath.Base(folder), win.FileName(name)), flag|os.O_RDONLY|syscall.O_NONBLOCK, 0o600)
}
