package records

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// WaiterInfo is the content of a waiter's file: the session that the waiter serves, and the
// waiter's settings and state.
type WaiterInfo struct {
	Host         string  `json:"host"` // the host's name, as in pull --hook
	Subscriber   string  `json:"subscriber"`
	Process      int     `json:"process"` // the id of the host's process
	Conversation string  `json:"session"` // the host's id of the conversation; may be empty
	Woken        []int64 `json:"woken"`   // the wake-ups of the last day, in Unix milliseconds

	Key         string        `json:"key"`   // the session's key; empty if it has none
	Every       time.Duration `json:"every"` // see WakeHook in cmd/internal/session
	EagerRoutes bool          `json:"eager"`
	Only        []string      `json:"only"`
	Args        []string      `json:"args"` // the waiter's arguments, for starting it again
	Error       string        `json:"error"`

	Progress session.Progress `json:"progress"`
	Notices  session.Notices  `json:"notices,omitzero"`
	Retired  bool             `json:"retired,omitempty"` // it has the environment of another background process, and not of its session
	InTurn   bool             `json:"in_turn,omitempty"` // see WakeHook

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
	return session.Waiter{
		Runs: s.Waits, InTurn: s.InTurn, Woken: s.Woken, Every: s.Every, EagerRoutes: s.EagerRoutes, Only: s.Only,
		Error: s.Error, Notices: s.Notices,
	}
}

// Health returns the health of the waiter.
func (s WaiterInfo) Health() session.Health {
	return session.Health{
		PID: s.waiterPID, Silence: s.Progress.SilenceAt(process.Now()), Error: s.Progress.Error,
		Outdated: s.Waits && s.Progress.At.Unix == 0, Retired: s.Retired,
	}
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
	found, _ := r.readWaiterInfo(r.path(waitersFolder, NewWaiterInfo(s).fileName()))
	return found
}

// HadWaiter reports whether a waiter has registered for a session. It is cheaper than WaiterOf.
func (r *Store) HadWaiter(s *session.Session) bool {
	return exists(r.path(waitersFolder, NewWaiterInfo(s).fileName()))
}

// WaiterLog returns the log of a session's waiter, which exists only if tundish has started that.
func (r *Store) WaiterLog(s *session.Session) StartLog {
	return StartLog(r.path(waitersFolder, strings.TrimSuffix(NewWaiterInfo(s).fileName(), waiterSuffix)+logSuffix))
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
		if s, ok := r.readWaiterInfo(filepath.Join(folder, entry.Name())); ok {
			sessions = append(sessions, s)
		}
	}
	return sessions, nil
}

func (r *Store) readWaiterInfo(path string) (s WaiterInfo, ok bool) {
	value, _ := r.registered.Load(path)
	if own, isOwn := value.(*Registration); isOwn {
		s = own.WaiterInfo
		s.Waits, s.waiterPID = true, os.Getpid()
		return s, true
	}
	file, err := os.Open(path)
	if err != nil {
		return s, false
	}
	defer file.Close()
	return decodeWaiterInfo(file)
}

// decodeWaiterInfo reads a waiter's file. If that is damaged, its time stands for the last progress.
func decodeWaiterInfo(file *os.File) (s WaiterInfo, ok bool) {
	if ok = json.NewDecoder(file).Decode(&s) == nil; !ok {
		if info, err := file.Stat(); err == nil {
			s.Progress.At.Unix = info.ModTime().Unix()
		}
	}
	s.waiterPID = filelock.Holder(file)
	s.Waits = s.waiterPID != 0
	return s, ok
}
