package records

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/internal/session/process"
)

// WaiterInfo is the content of a waiter's file: the session that the waiter serves, and the
// waiter's settings and state.
type WaiterInfo struct {
	Host         string  `json:"host"` // the host's name, as in pull --hook
	Subscriber   string  `json:"subscriber"`
	Process      int     `json:"process"` // the id of the host's process
	Conversation string  `json:"session"` // the host's id of the conversation; may be empty
	Woken        []int64 `json:"woken"`   // the wake-ups of the last day, in Unix milliseconds

	Key         string        `json:"key"`   // the session's key; empty if it has none, or the waiter is of an earlier release
	Every       time.Duration `json:"every"` // see WakeHook in internal/session
	EagerRoutes bool          `json:"eager"`
	Only        []string      `json:"only"`
	Args        []string      `json:"args"` // the waiter's arguments, for starting it again
	Error       string        `json:"error"`

	// Waits reports whether a process waits for mail now.
	Waits     bool `json:"-"`
	waiterPID int  // the id of that process
}

// NewWaiterInfo returns the part of a WaiterInfo that comes from the session's record.
func NewWaiterInfo(s *session.Session) WaiterInfo {
	return WaiterInfo{Host: s.Host, Subscriber: s.Name, Process: s.Process, Conversation: s.Conversation, Key: s.Key}
}

// Waiter returns the facts about the waiter that the rules need.
func (s WaiterInfo) Waiter() session.Waiter {
	return session.Waiter{Runs: s.Waits, Woken: s.Woken, Every: s.Every, EagerRoutes: s.EagerRoutes, Only: s.Only, Error: s.Error}
}

const waiterSuffix = ".json"

// fileName returns the name of the waiter's file. It includes the subscriber, because two agents
// may share one host process.
func (s WaiterInfo) fileName() string {
	_, parts, _ := strings.Cut(s.Key, keySeparator)
	return fmt.Sprintf("%d-%s%s%s", s.Process, win.FileName(s.Subscriber), parts, waiterSuffix)
}

// WaiterOf returns the information of a session's current or last waiter, or the zero value.
func (r *Store) WaiterOf(s *session.Session) WaiterInfo {
	found, _ := readWaiterInfo(r.path(waitersFolder, NewWaiterInfo(s).fileName()))
	return found
}

// RestartWaiter starts a session's background waiter again. It does so if killed is true and no
// waiter runs, or if the running waiter is of an earlier release.
func (r *Store) RestartWaiter(ctx context.Context, s *session.Session, killed bool) error {
	found := r.WaiterOf(s)
	if old, runs := process.Of(found.waiterPID); runs && found.Key == "" && slices.Contains(old.Args, "wake") {
		return process.Detach(ctx, old.Args[1:]) // the new waiter ends the old one
	}
	if killed && !found.Waits && found.Args != nil {
		return process.Detach(ctx, found.Args)
	}
	return nil
}

// Waiters returns the waiters that run or have run recently, ordered by file name. It returns none
// if the folder belongs to another user.
func (r *Store) Waiters() ([]WaiterInfo, error) {
	folder := r.path(waitersFolder, "")
	entries, err := os.ReadDir(folder)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
			return nil, nil
		}
		return nil, &domain.Error{Code: domain.IO, Text: "the sessions cannot be listed", Err: err}
	}
	var sessions []WaiterInfo
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), waiterSuffix) {
			continue
		}
		if s, ok := readWaiterInfo(filepath.Join(folder, entry.Name())); ok {
			sessions = append(sessions, s)
		}
	}
	return sessions, nil
}

func readWaiterInfo(path string) (s WaiterInfo, ok bool) {
	file, err := os.Open(path)
	if err != nil {
		return s, false
	}
	defer file.Close()
	ok = json.NewDecoder(file).Decode(&s) == nil
	s.waiterPID = filelock.Holder(file)
	s.Waits = s.waiterPID != 0
	return s, ok
}

// Registration holds the lock of a waiter's file. This process is the session's waiter until it
// closes the Registration or exits.
type Registration struct {
	WaiterInfo
	file *os.File
}

// These limit how long Register waits for another waiter: first to learn its process id, and then
// for it to exit.
const (
	takeoverTimeout = 5 * time.Second
	exitTimeout     = time.Minute // the waiter finishes its check of the inbox first
)

// Register makes this process the waiter of a session, and ends the previous waiter. ok is false if
// the previous waiter keeps running instead. timesOut says that the host ends each waiter after
// some time; see [session.ExistingWaiter].
func (r *Store) Register(s WaiterInfo, timesOut bool) (_ *Registration, ok bool, err error) {
	folder := r.path(waitersFolder, "")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, false, registerError(err)
	}
	removeOldWaiterFiles(folder)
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
		var before WaiterInfo
		_ = json.NewDecoder(file).Decode(&before) // a new file is empty
		if locked && IsAt(file, path) {
			s.Woken = before.Woken
			own := &Registration{WaiterInfo: s, file: file}
			_ = own.write() // the lock is what counts, even on a full disk; only status reads the text
			return own, true, nil
		}
		holderPID := filelock.Holder(file)
		_ = file.Close()
		existing := session.ExistingWaiter{SameConversation: before.Conversation == s.Conversation, Outdated: before.Key != s.Key, TimesOut: timesOut}
		if !locked && (existing.Stays() || time.Now().After(until)) {
			return nil, false, nil
		}
		if holderPID == previousPID && holderPID != signaledPID { // the other waiter has had time to write its file
			process.End(holderPID) // only once, because a second signal would not let it finish a wake-up
			signaledPID, until = holderPID, time.Now().Add(exitTimeout)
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
func (r *Registration) Close() error { return r.file.Close() }

// removeOldWaiterFiles removes the files of sessions that ended more than a day ago.
func removeOldWaiterFiles(folder string) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		info, err := entry.Info()
		if err != nil || time.Since(info.ModTime()) < day || !strings.HasSuffix(path, waiterSuffix) {
			continue
		}
		if s, ok := readWaiterInfo(path); !ok || !s.Waits {
			_ = os.Remove(path)
		}
	}
}
