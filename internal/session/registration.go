package session

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Wakeable is a session of an agent's host that mail can wake.
type Wakeable struct {
	Host       string  `json:"host"` // as in pull --hook
	Subscriber string  `json:"subscriber"`
	Process    int     `json:"process"` // of the host
	ID         string  `json:"session"` // by which the host knows it; may be empty
	Woken      []int64 `json:"woken"`   // Unix times in milliseconds, of the last day

	// Waits reports whether a process waits for mail now.
	Waits bool `json:"-"`
}

// Today counts the wake-ups since local midnight.
func (s Wakeable) Today(now time.Time) int {
	return s.Since(time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, now.Location()))
}

// Since counts the wake-ups since a time.
func (s Wakeable) Since(begin time.Time) int {
	n := 0
	for _, at := range s.Woken {
		if at >= begin.UnixMilli() {
			n++
		}
	}
	return n
}

// Folder returns the folder with the locks of askers and pages. Sandboxed commands write to it.
func Folder(database string) string { return database + "-wake" }

const ending = ".json"

// name returns the name of the session's file. Two agents may share a process of a host.
func (s Wakeable) name() string { return fmt.Sprintf("%d-%s%s", s.Process, s.Subscriber, ending) }

// Wakeables returns the sessions in a folder, ordered by the names of their files. If the
// folder does not exist, there are none, and neither if it belongs to another user.
func Wakeables(folder string) ([]Wakeable, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
			return nil, nil
		}
		return nil, &domain.Error{Code: domain.IO, Text: "the sessions cannot be listed", Err: err}
	}
	var sessions []Wakeable
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ending) {
			continue
		}
		if s, ok := readSession(filepath.Join(folder, entry.Name())); ok {
			sessions = append(sessions, s)
		}
	}
	return sessions, nil
}

func readSession(path string) (s Wakeable, ok bool) {
	file, err := os.Open(path)
	if err != nil {
		return s, false
	}
	defer file.Close()
	ok = json.NewDecoder(file).Decode(&s) == nil
	s.Waits = holder(file) != 0
	return s, ok
}

// Registration makes this process the waiter of a session until it ends.
type Registration struct {
	Wakeable
	file *os.File
}

// takeover is how long Register waits for another waiter to end.
const takeover = 5 * time.Second

// Register makes this process the waiter of a session. Ok is false if another process is
// its waiter. A host shows one session at a time, so Register ends the waiter of an
// earlier session of the same process.
func Register(folder string, s Wakeable) (r *Registration, ok bool, err error) {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, false, registerError(err)
	}
	forget(folder)
	// The system does not report when another process has freed a lock, so this looks again.
	path, waiter := filepath.Join(folder, s.name()), 0
	for until := time.Now().Add(takeover); ; time.Sleep(20 * time.Millisecond) {
		file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return nil, false, registerError(err)
		}
		locked, err := lock(file)
		if err != nil {
			_ = file.Close()
			return nil, false, registerError(err)
		}
		var before Wakeable
		_ = json.NewDecoder(file).Decode(&before) // a new file is empty
		if locked && isAt(file, path) {
			s.Woken = before.Woken
			r := &Registration{Wakeable: s, file: file}
			return r, true, r.write()
		}
		other := holder(file)
		_ = file.Close()
		if !locked && (before.ID == s.ID || time.Now().After(until)) {
			return nil, false, nil
		}
		if other == waiter { // it has had time to write its session
			end(other)
		}
		waiter = other
	}
}

func registerError(err error) error {
	return &domain.Error{Code: domain.IO, Text: "the session cannot be registered for wake-ups", Err: err}
}

// isAt reports whether an open file is still the one at path. Another process may have
// removed it.
func isAt(file *os.File, path string) bool {
	mine, err := file.Stat()
	there, gone := os.Stat(path)
	return err == nil && gone == nil && os.SameFile(mine, there)
}

// day is how long wake-ups are kept.
const day = 24 * time.Hour

// Remember stores a wake-up.
func (r *Registration) Remember(at time.Time) error {
	var last []int64
	for _, t := range append(r.Woken, at.UnixMilli()) {
		if t > at.Add(-day).UnixMilli() {
			last = append(last, t)
		}
	}
	r.Woken = last
	return r.write()
}

// write changes the file in place, because the lock belongs to the file. A reader sees
// one whole object. The end of the old one may follow it.
func (r *Registration) write() error {
	text, err := json.Marshal(r.Wakeable)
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

// forget removes the files of sessions that ended more than a day ago.
func forget(folder string) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		info, err := entry.Info()
		if err != nil || time.Since(info.ModTime()) < day || !strings.HasSuffix(path, ending) {
			continue
		}
		if s, ok := readSession(path); !ok || !s.Waits {
			_ = os.Remove(path)
		}
	}
}
