package records

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// Registration holds the lock of a waiter's file. This process is the session's waiter until it
// closes the Registration or exits.
type Registration struct {
	WaiterInfo
	file  *os.File
	store *Store
}

// These limit how long Register waits for another waiter: first to learn its process id, and then
// for it to exit.
const (
	takeoverTimeout = 5 * time.Second
	exitTimeout     = session.StuckAfter + 2*session.BeatInterval // the waiter finishes its check of the inbox first, or is found stuck
)

// Register makes this process the waiter of a session, and ends the previous waiter. ok is false if
// the previous waiter keeps running instead. timesOut says that the host ends each waiter after
// some time; see [session.ExistingWaiter].
func (r *Store) Register(s WaiterInfo, timesOut bool) (_ *Registration, ok bool, err error) {
	folder := r.path(waitersFolder, "")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, false, registerError(err)
	}
	r.removeOldWaiterFiles(folder)

	// The system does not report when another process releases a lock, so this loop polls.
	path, previousPID, signaledPID := filepath.Join(folder, s.fileName()), 0, 0
	for until := time.Now().Add(takeoverTimeout); ; time.Sleep(20 * time.Millisecond) {
		file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return nil, false, registerError(err)
		}
		locked, err := filelock.Lock(file)
		if err != nil {
			_ = file.Close()
			return nil, false, registerError(err)
		}

		before, _ := decodeWaiterInfo(file) // a new file is empty
		if locked && IsAt(file, path) {
			s.Woken, s.Notices, s.Progress = before.Woken, before.Notices, session.Progress{At: process.Now()}
			own := &Registration{WaiterInfo: s, file: file, store: r}
			r.registered.Store(path, own)
			_ = own.write() // the lock is what counts, even on a full disk; only status reads the text
			return own, true, nil
		}

		holderPID := before.waiterPID
		_ = file.Close()
		existing := session.ExistingWaiter{Health: before.Health(), SameConversation: before.Conversation == s.Conversation, TimesOut: timesOut}
		existing.Outdated = existing.Outdated || before.Key != s.Key
		if !locked && (existing.Stays() || time.Now().After(until)) {
			return nil, false, nil
		}

		if holderPID == previousPID && holderPID != signaledPID { // the other waiter has had time to write its file
			process.End(holderPID) // only once, because a second signal would not let it finish a wake-up
			signaledPID, until = holderPID, time.Now().Add(exitTimeout)
		}
		if holderPID == signaledPID && existing.IsStuck() && time.Until(until) < exitTimeout-time.Second { // it has had time to obey
			process.Kill(holderPID)
		}
		previousPID = holderPID
	}
}

func registerError(err error) error {
	return &domain.Error{Code: domain.IO, Text: "the session cannot be registered for wake-ups", Err: err}
}

// IsAt reports whether an open file is still the file at path. Another process may have removed or
// replaced it.
func IsAt(file *os.File, path string) bool {
	mine, err := file.Stat()
	there, statErr := os.Stat(path)
	return err == nil && statErr == nil && os.SameFile(mine, there)
}

// day is how long wake-ups are kept.
const day = 24 * time.Hour

// SaveWakeUp adds a wake-up to the waiter's file, and drops those that are older than a day.
func (r *Registration) SaveWakeUp(at time.Time) error {
	var last []int64
	for _, t := range append(r.Woken, at.UnixMilli()) {
		if t > at.Add(-day).UnixMilli() {
			last = append(last, t)
		}
	}
	r.Woken = last
	return r.write()
}

// SaveNotices stores which notices have had no effect yet.
func (r *Registration) SaveNotices(notices session.Notices) error {
	if notices == r.Notices {
		return nil
	}
	r.Notices = notices
	return r.write()
}

// SaveProgress records that the waiter is at work, and restores its file if that was removed. It
// reports false if another waiter has taken its place meanwhile.
func (r *Registration) SaveProgress(failure string) (isHeld bool) {
	if path := r.file.Name(); !IsAt(r.file, path) {
		if file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err == nil {
			_ = r.file.Close()
			r.file = file
			if locked, err := filelock.Lock(file); !locked && err == nil {
				return false
			}
		}
	}
	r.Progress = session.Progress{At: process.Now(), Error: failure}
	_ = r.write() // on failure, the next beat does it
	return true
}

// SaveNoticeError stores why the last notice has failed. A nil failure clears the stored error.
func (r *Registration) SaveNoticeError(failure error) error {
	r.Error = ""
	if failure != nil {
		r.Error = failure.Error()
	}
	return r.write()
}

// write updates the file in place, because replacing it would lose the lock. A reader sees one
// whole JSON object, possibly followed by the tail of the previous one.
func (r *Registration) write() error {
	text, err := json.Marshal(r.WaiterInfo)
	if err == nil {
		_, err = r.file.WriteAt(append(text, '\n'), 0)
	}
	if err == nil {
		err = r.file.Truncate(int64(len(text)) + 1)
	}
	if err != nil {
		return &domain.Error{Code: domain.IO, Text: "the wake-ups cannot be remembered", Err: err}
	}
	return nil
}

// Close ends the registration.
func (r *Registration) Close() error {
	r.store.registered.CompareAndDelete(r.file.Name(), r)
	return r.file.Close()
}

// removeOldWaiterFiles removes the files of sessions that ended more than a day ago.
func (r *Store) removeOldWaiterFiles(folder string) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		info, err := entry.Info()
		if err != nil || time.Since(info.ModTime()) < day {
			continue
		}
		if s, _ := r.readWaiterInfo(strings.TrimSuffix(path, filepath.Ext(path)) + waiterSuffix); !s.Waits {
			_ = os.Remove(path)
		}
	}
}
