// Package marks lets commands that wait, pages and waiters each hold a lock on a file: a mark.
// Unlike a process id, a lock means the same in every container. Marks are next to the database,
// where sandboxed commands can write, so nothing there is trusted (SES-2).
package marks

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

// Marks are those of one database.
type Marks struct {
	folder string
	server bool // other machines use the database too
}

// Beside returns the marks beside a database, or beside the local path named after its server.
func Beside(local string, server bool) Marks { return Marks{local + "-wake", server} }

const askerEnding = ".asks"

// Ask records that a command of an agent waits for an answer, until release is called or the
// process ends. If that fails, nothing is recorded. Then the answer to a command that was
// killed comes later.
func (m Marks) Ask(from string) (release func()) { return hold(m.folder, from+askerEnding) }

// MayAsk reports whether a command of an agent may wait for an answer. With a database on a
// server, it may run on another machine.
func (m Marks) MayAsk(agent string) bool {
	locked, known := held(m.folder, agent+askerEnding)
	return locked || !known || m.server
}

// Asks reports whether a command of an agent on this machine waits for an answer now.
func (m Marks) Asks(agent string) bool {
	locked, _ := held(m.folder, agent+askerEnding)
	return locked
}

// Await records which question a command waits for, once that has an id. Without an answer,
// the mark stays and says that nobody waits any more, until Answered is called or it is old.
func (m Marks) Await(question int64) (release func(answered bool)) {
	m.removeOldQuestions()
	unlock := hold(m.folder, questionMark(question))
	return func(answered bool) {
		unlock()
		if answered {
			m.Answered(question)
		}
	}
}

// Answered removes the mark of a question, if it has one.
func (m Marks) Answered(question int64) {
	_ = m.change(questionMark(question), (*os.Root).Remove) // or else it goes when it is old
}

// removeOldQuestions removes the marks of questions that nobody has answered for a week, or that
// were answered on another machine.
func (m Marks) removeOldQuestions() {
	entries, _ := os.ReadDir(m.folder) // without it there are none
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), questionEnding) {
			continue
		}
		if info, err := entry.Info(); err != nil || time.Since(info.ModTime()) < session.Week {
			continue
		}
		if locked, _ := held(m.folder, entry.Name()); !locked {
			_ = m.change(entry.Name(), (*os.Root).Remove) // or else at the next question
		}
	}
}

const questionEnding = ".question"

func questionMark(id int64) string { return strconv.FormatInt(id, 10) + questionEnding }

// MayWaitFor reports whether a command may still wait for the answer to a question. It is false
// if that was asked on this machine, and the command has ended.
func (m Marks) MayWaitFor(q inbox.Question) bool {
	locked, known := held(m.folder, questionMark(q.ID))
	return locked || !known && m.MayAsk(q.From)
}

// hold locks a mark until release is called or the process ends. Others can hold it too.
// Nobody removes an agent's mark, because another command may have just opened it.
func hold(folder, name string) (release func()) {
	_ = os.MkdirAll(folder, 0o700) // which follows no dangling link; without it the next step fails
	file, err := openMark(folder, name, os.O_CREATE)
	if err != nil {
		return func() {}
	}
	filelock.Share(file)
	return func() { _ = file.Close() }
}

// held reports whether a process holds a mark. known is false if the mark cannot be opened.
func held(folder, name string) (locked, known bool) {
	file, err := openMark(folder, name, 0)
	if err != nil {
		return false, false
	}
	defer file.Close()
	return filelock.Shared(file), true
}

// openMark follows no link out of the database's folder, and does not block on a named pipe.
func openMark(folder, name string, flag int) (*os.File, error) {
	root, err := os.OpenRoot(filepath.Dir(folder))
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	return root.OpenFile(filepath.Join(filepath.Base(folder), win.FileName(name)), flag|os.O_RDONLY|syscall.O_NONBLOCK, 0o600)
}
