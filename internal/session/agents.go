package session

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Agent says how mail wakes the sessions of an agent.
type Agent struct {
	Can   bool // a process waits for mail and would wake a session
	Today int  // number of wake-ups since local midnight
	Tired bool // a session has reached the limit of an hour, so mail waits (WAKE-6)
	Page  bool // it is a person who reads mail on a page now

	// Sessions has the open sessions, the one that worked last first. If none is open, it has
	// the one that was closed last.
	Sessions []Session
	// Gone is set if the name was made for sessions, and none was open for a week. Lists leave
	// it out unless it has unread mail (SES-8).
	Gone bool
}

// State says what a session does.
type State string

// The values of State.
const (
	Working State = "working"
	Idle    State = "idle"
	Waiting State = "waiting" // for an answer: of another agent, or of its user at a dialog
	Closed  State = "closed"
)

// Session is a session of a host, as lists show it (SES-8).
type Session struct {
	Host, Folder, Branch string
	State                State
	Dialog               string   // what the host asks its user; empty if nothing, or unknown
	Upstream             Upstream // the branch whose news it gets; zero if none
}

// Agents returns by name what is known about agents. Those without sessions are missing,
// except for people who read mail on a page.
func (r *Registry) Agents(now time.Time) (map[string]Agent, error) {
	return r.agents(now, r.records(closedFolder))
}

// Agent returns what is known about one agent. It does not read the records of all closed sessions.
func (r *Registry) Agent(name string, now time.Time) (Agent, error) {
	var closed []*Record
	if s := readRecord(r.path(closedFolder, hash(name))); s != nil {
		closed = append(closed, s)
	}
	agents, err := r.agents(now, closed)
	return agents[name], err
}

// Shares reports whether an open session reads the mail of a role besides its own.
func (r *Registry) Shares(role string) bool {
	return slices.ContainsFunc(r.records(openFolder), func(s *Record) bool { return s.role == role && r.alive(s) })
}

// SoleReaders maps each shared role that only one open session reads to that session. With a
// server, sessions on other machines may read any role (SES-13).
func (r *Registry) SoleReaders() map[string]string {
	if r.server {
		return nil
	}
	sole, readers := map[string]string{}, map[string]int{}
	for _, s := range r.living() {
		role := cmp.Or(s.role, s.Name)
		sole[role] = s.Name
		readers[role]++
	}
	maps.DeleteFunc(sole, func(role, name string) bool { return readers[role] > 1 || role == name })
	return sole
}

// Wakeables returns the sessions for which a process has waited within a day.
func (r *Registry) Wakeables() ([]Wakeable, error) { return Wakeables(r.path(waitersFolder, "")) }

func (r *Registry) agents(now time.Time, closed []*Record) (map[string]Agent, error) {
	waiters, err := r.Wakeables()
	if err != nil {
		return nil, err
	}
	agents := r.sessions(now, closed)
	for _, s := range waiters {
		a := agents[s.Subscriber]
		a.Can = a.Can || s.Waits
		a.Today += s.Today(now)
		a.Tired = a.Tired || s.Since(now.Add(-inbox.WakeHour*time.Millisecond)) >= inbox.MaxWakes
		agents[s.Subscriber] = a
	}
	for _, person := range People(Folder(r.local)) {
		a := agents[person]
		a.Page = true
		agents[person] = a
	}
	return agents, nil
}

func (r *Registry) sessions(now time.Time, closed []*Record) map[string]Agent {
	agents := map[string]Agent{}
	var ended []*Record
	for _, s := range r.records(openFolder) {
		if r.alive(s) {
			agents[s.Name] = Agent{Sessions: append(agents[s.Name].Sessions, r.show(s))}
		} else if info, err := os.Stat(r.path(openFolder, s.key)); err == nil && !s.headless {
			s.worked, s.branch = info.ModTime().UnixMicro(), checkedOut(s.folder)
			ended = append(ended, s)
		}
	}
	for _, s := range append(ended, closed...) {
		if _, known := agents[s.Name]; !known {
			agents[s.Name] = Agent{
				Sessions: []Session{{Host: s.host, Folder: s.folder, Branch: s.branch, State: Closed}},
				Gone:     s.named() && now.Sub(time.UnixMicro(s.worked)) > week,
			}
		}
	}
	return agents
}

func (r *Registry) show(s *Record) Session {
	busy, dialog := s.activity()
	shown := Session{Host: s.host, Folder: s.folder, Branch: checkedOut(s.folder), State: Idle, Dialog: dialog}
	if !s.moved() {
		shown.Upstream = s.upstream
	}
	switch {
	case dialog != "" || r.asks(s.Name):
		shown.State = Waiting
	case busy:
		shown.State = Working
	}
	return shown
}
