package session

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
)

// Agent describes the sessions of one subscriber name, and whether mail can wake them.
type Agent struct {
	CanWake      bool // a process waits for mail, or will after the current turn, and would wake a session
	Waits        bool // a process waits for mail, even if waking is paused or turned off
	WakeUpsToday int  // the number of wake-ups since local midnight
	HasPageOpen  bool // the name belongs to a person who has the web page open
	// Elsewhere is set if a session in another container has this name. Sessions does not list that
	// session.
	Elsewhere bool

	// Sessions lists the open sessions, the most recently active first. If none is open, it holds
	// the session that was closed last.
	Sessions []Session
	// Gone is set for an automatic name that has had no open session for a week. Listings omit it
	// unless it has unread mail (SES-8).
	Gone bool
}

// withNeighbor adds an open session of another container. Only that session's lock file can be
// read, which shows neither its folder nor its state (SES-18).
func (a Agent) withNeighbor(other rules.Neighbor) Agent {
	a.CanWake, a.Elsewhere, a.Gone = a.CanWake || other.HasWaiter, true, false
	a.Sessions = slices.DeleteFunc(a.Sessions, func(s Session) bool { return s.State == Closed })
	return a
}

// State says what a session is doing.
type State string

// The values of State.
const (
	Working State = "working"
	Idle    State = "idle"
	Waiting State = "waiting" // for another agent's reply, or for its user at a dialog
	Closed  State = "closed"
)

// Session is a session as listings show it (SES-8).
type Session struct {
	Host, Folder, Branch string
	State                State
	Dialog               string       // the kind of dialog that the host shows; empty if none, or unknown
	HooksRemoved         bool         // init has removed every hook that served it
	SubagentAsks         bool         // the dialog is that of a subagent
	Upstream             Upstream     // the branch whose news it gets; zero if none
	Pushed               []Upstream   // the branches that it has pushed, the latest first
	LimitedUntil         time.Time    // when its usage limit resets; zero if it has none
	PausedUntil          time.Time    // zero if it is not paused
	ReminderAt           time.Time    // when its next reminder to itself is due; only the service sets it
	StoppedBy            rules.Reason // the error that has stopped it until its user acts; else empty
}

// Agents returns the agents that have sessions, by name. It also includes the people who have the
// web page open.
func (r *Registry) Agents(now time.Time) (map[string]Agent, error) {
	return r.agents(now, r.Records.Closed())
}

// Agent returns what is known about one agent. It does not read the records of all closed sessions.
func (r *Registry) Agent(name string, now time.Time) (Agent, error) {
	var closed []*Record
	if s := r.Records.ClosedAs(name); s != nil {
		closed = append(closed, s)
	}
	agents, err := r.agents(now, closed)
	return agents[name], err
}

// IsRoleShared reports whether an open session reads the mail of a role in addition to its own.
func (r *Registry) IsRoleShared(role string) bool {
	return slices.ContainsFunc(r.Records.Sessions(), func(s *Record) bool { return s.Role == role && r.Alive(s) })
}

// SoleReaders maps each shared role that only one open session reads to the name of that session.
// It returns nil for a database on a server, where sessions on other machines may read any role
// (SES-13).
func (r *Registry) SoleReaders() map[string]string {
	if r.Server {
		return nil
	}
	sole, readers := map[string]string{}, map[string]int{}
	for _, s := range r.Living() {
		role := cmp.Or(s.Role, s.Name)
		sole[role] = s.Name
		readers[role]++
	}
	maps.DeleteFunc(sole, func(role, name string) bool { return readers[role] > 1 || role == name })
	return sole
}

// Version returns a text that changes when a session opens, closes, or changes its state or
// branches, and when a pause, the history or what is set aside changes. The web page uses it to detect
// these changes, because they can happen without a write to the database.
func (r *Registry) Version(now time.Time) string {
	return fmt.Sprint(r.agentsWithSessions(now, nil), r.Pauses(now), r.SetAside(), r.Records.EventsVersion())
}

func (r *Registry) agents(now time.Time, closed []*Record) (map[string]Agent, error) {
	waiters, err := r.Records.Waiters()
	if err != nil {
		return nil, err
	}

	agents := r.agentsWithSessions(now, closed)
	for _, s := range waiters {
		a := agents[s.Subscriber]
		a.Waits = a.Waits || s.Waits
		hasWaiter := r.waiterWorks(s) || r.waiterReturnsAfterTurn(s)
		a.CanWake = a.CanWake || hasWaiter && !r.isSwitchedOff(s, now)
		agents[s.Subscriber] = a
	}

	for name, count := range r.WakeUpsToday(now) {
		a := agents[name]
		a.WakeUpsToday = count
		agents[name] = a
	}

	for _, other := range r.Neighbors(r.Records.Sessions()) {
		if other.Alive() {
			agents[other.Name] = agents[other.Name].withNeighbor(other)
		}
	}

	for _, person := range r.People() {
		a := agents[person]
		a.HasPageOpen = true
		agents[person] = a
	}
	return agents, nil
}

// agentsWithSessions groups the open sessions by name. A name without an open session gets its last
// closed one.
func (r *Registry) agentsWithSessions(now time.Time, closed []*Record) map[string]Agent {
	agents := map[string]Agent{}
	var ended []*Record
	for _, s := range r.Records.Sessions() {
		if r.Alive(s) {
			agents[s.Name] = Agent{Sessions: append(agents[s.Name].Sessions, r.summarize(s, now))}
		} else if !s.Headless {
			s.WorkedAt, s.Branch = r.Records.TouchedAt(s).UnixMicro(), git.CheckedOut(s.Folder)
			ended = append(ended, s)
		}
	}

	for _, s := range append(ended, closed...) {
		if _, known := agents[s.Name]; !known {
			agents[s.Name] = Agent{
				Sessions: []Session{{Host: s.Host, Folder: s.Folder, Branch: s.Branch, State: Closed, HooksRemoved: s.HooksRemoved}},
				Gone:     s.HasOwnName() && now.Sub(time.UnixMicro(s.WorkedAt)) > rules.Week,
			}
		}
	}
	return agents
}

// summarize returns the listing's view of an open session.
func (r *Registry) summarize(s *Record, now time.Time) Session {
	activity := r.traces.Activity(s)
	shown := Session{Host: s.Host, Folder: s.Folder, Branch: git.CheckedOut(s.Folder), State: Idle, Dialog: activity.Dialog.Kind, SubagentAsks: activity.Dialog.OfSubagent}
	if !reconcile.MayHaveMoved(s) {
		shown.Upstream = s.Upstream
	}
	for _, push := range slices.Backward(s.Pushes.Branches) {
		shown.Pushed = append(shown.Pushed, push.Upstream)
	}

	if !activity.InTurn && !s.EndedByHook() {
		agentHost, _ := host.Find(s.Host)
		if stop := rules.Stoppage(r.observeFacts(agentHost, s, nil, rules.Waiter{}, now)); stop.Reason == rules.UsageLimit {
			shown.LimitedUntil = stop.Until
		} else {
			shown.StoppedBy = stop.Reason
		}
	}
	shown.PausedUntil, shown.HooksRemoved = r.pausedUntil(s, now), s.HooksRemoved

	switch {
	case shown.Dialog != "" || r.IsAsking(s.Name):
		shown.State = Waiting
	case activity.IsAtWork():
		shown.State = Working
	}
	return shown
}
