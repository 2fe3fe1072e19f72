package session

import (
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
	Dialog               string // what the host asks its user; empty if nothing, or unknown
}

// Agents returns by name how mail wakes the agents that use a database. Agents without
// sessions that can be woken are missing, except for people who read mail on a page.
func Agents(database string, now time.Time) (map[string]Agent, error) {
	folder := Folder(database)
	sessions, err := Wakeables(folder)
	if err != nil {
		return nil, err
	}
	agents := map[string]Agent{}
	for _, s := range sessions {
		a := agents[s.Subscriber]
		a.Can = a.Can || s.Waits
		a.Today += s.Today(now)
		a.Tired = a.Tired || s.Since(now.Add(-inbox.WakeHour*time.Millisecond)) >= inbox.MaxWakes
		agents[s.Subscriber] = a
	}
	for _, person := range People(folder) {
		a := agents[person]
		a.Page = true
		agents[person] = a
	}
	return agents, nil
}
