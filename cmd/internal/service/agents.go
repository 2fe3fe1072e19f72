package service

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Agent is a subscriber together with its sessions on this machine.
type Agent struct {
	app.Agent
	Bound
	Wake session.Agent // its sessions, and whether mail can wake them
}

// Closed reports whether the agent has had sessions, and none is open.
func (a Agent) Closed() bool { return len(a.Wake.Sessions) > 0 && !isOpen(a.Wake) }

// TakesPrompts reports whether the agent is known to have a session, here or in another container.
// Any other subscriber may be a program, such as a worker.
func (a Agent) TakesPrompts() bool { return len(a.Wake.Sessions) > 0 || a.Wake.Elsewhere }

// HasNoHooks reports whether init has removed the hooks of all the agent's sessions (WAKE-9.3).
func (a Agent) HasNoHooks() bool {
	hasHooks := func(one session.Session) bool { return !one.HooksRemoved }
	return len(a.Wake.Sessions) > 0 && !slices.ContainsFunc(a.Wake.Sessions, hasHooks)
}

// IsUnknown reports whether nobody has ever used the agent's name, except to send mail to it (MSG-6.1).
func (a Agent) IsUnknown() bool {
	return a.Unknown && !a.TakesPrompts() && !a.Wake.Waits && !a.Wake.HasPageOpen
}

// Agents lists the agents by name (SES-8).
func (s *Service) Agents(ctx context.Context) ([]Agent, error) {
	all, bounds, err := ReadOverview(ctx, s.Inbox)
	if err != nil {
		return nil, err
	}
	agents, err := s.withSessions(all.Agents)
	if err != nil {
		return nil, err
	}

	bounds.markAgents(agents)
	s.addReminders(ctx, agents, all.Queues)
	return agents, nil
}

// addReminders tells the idle sessions of some agents when their next reminder is due.
func (s *Service) addReminders(ctx context.Context, agents []Agent, queues []app.QueueStatus) {
	for _, q := range queues {
		i := slices.IndexFunc(agents, func(a Agent) bool { return q.Scheduled > 0 && a.Name == inbox.MailboxOwner(q.Queue) })
		if i < 0 {
			continue
		}
		dueAt, _ := session.NextReminder(ctx, s.Inbox, agents[i].Name, 0) // without it, the session is shown as idle
		for j, one := range agents[i].Wake.Sessions {
			if dueAt != 0 && one.State == session.Idle {
				agents[i].Wake.Sessions[j].ReminderAt = time.Unix(dueAt, 0)
			}
		}
	}
}

// ClosedBuildNotes returns a note for each branch that needs the user, of those agents whose
// sessions have closed. The list of agents does not show these branches: mail about a branch goes to
// the next session on that branch, so it does not count as unread for the closed one (SES-8.12).
func (s *Service) ClosedBuildNotes(ctx context.Context, agents []Agent) (notes []string, err error) {
	if !slices.ContainsFunc(agents, Agent.Closed) {
		return nil, nil
	}
	findings, err := BuildFindings(ctx, s.Builds)
	if err != nil {
		return nil, err
	}

	for _, finding := range findings {
		isOfClosedAgent := slices.ContainsFunc(agents, func(a Agent) bool { return a.Name == finding.Agent && a.Closed() })
		if isOfClosedAgent {
			remedy := cmp.Or(finding.Remedy, "run "+s.options.Program+" "+shell.Join(finding.Command...))
			notes = append(notes, finding.Text+"; "+remedy)
		}
	}
	return notes, nil
}

// Roster is like Agents, but fast enough for hooks. It evaluates no filters, so its unread counts
// can be too high.
func (s *Service) Roster(ctx context.Context) ([]Agent, error) {
	subscribers, err := s.Inbox.Agents(ctx)
	if err != nil {
		return nil, err
	}
	return s.withSessions(subscribers)
}

func (s *Service) withSessions(subscribers []app.Agent) ([]Agent, error) {
	present, err := s.Sessions.Agents(s.options.Now().Local())
	return JoinAgents(subscribers, present), err
}

// JoinAgents merges the subscribers with the agents that have sessions, and sorts them by name. It
// omits agents that are long gone and have no unread mail.
func JoinAgents(subscribers []app.Agent, present map[string]session.Agent) (agents []Agent) {
	rest := maps.Clone(present)
	for _, a := range subscribers {
		agents = append(agents, Agent{Agent: a, Wake: present[a.Name]})
		delete(rest, a.Name)
	}
	for name, a := range rest {
		if len(a.Sessions) > 0 {
			agents = append(agents, Agent{Agent: app.Agent{Name: name}, Wake: a})
		}
	}
	slices.SortFunc(agents, func(a, b Agent) int { return cmp.Compare(a.Name, b.Name) })
	return slices.DeleteFunc(agents, func(a Agent) bool { return a.Wake.Gone && a.Unread == 0 })
}

// Binding is a subscriber's status in one subscription, with its sessions.
type Binding struct {
	app.BindingStatus
	Presence
}

// Bindings returns the bindings of the agents that Agents would list. Without an error, the slice
// is never nil, so it encodes as a JSON array.
func (s *Service) Bindings(ctx context.Context) ([]Binding, error) {
	all, err := s.Inbox.Status(ctx)
	if err != nil {
		return nil, err
	}
	present, _ := s.Sessions.Agents(s.options.Now()) // the bindings are still useful without the sessions
	bindings := []Binding{}
	for _, b := range all {
		if a := present[b.Subscriber]; !a.Gone || b.Unread > 0 {
			bindings = append(bindings, Binding{b, PresenceOf(a)})
		}
	}
	return bindings, nil
}

// SessionInfo is a session as JSON output shows it.
type SessionInfo struct {
	Host   string `json:"host,omitempty"`
	Folder string `json:"folder,omitempty"`
	Branch string `json:"branch,omitempty"`
	State  string `json:"state,omitempty" jsonschema:"working, idle, waiting (for an answer) or closed"`

	Pushed       []string `json:"pushed,omitempty" jsonschema:"branches that it has pushed and hears of, the latest first"`
	LimitedUntil string   `json:"limited_until,omitempty" jsonschema:"when its usage limit resets; mail waits until then"`
	PausedUntil  string   `json:"paused_until,omitempty" jsonschema:"until when mail does not wake it"`
	StoppedBy    string   `json:"stopped_by,omitempty" jsonschema:"the error after which it needs its user"`
}

// Presence holds the JSON fields that describe an agent's sessions. All front ends embed it.
type Presence struct {
	SessionInfo               // the most recently active session
	Sessions    []SessionInfo `json:"sessions,omitempty" jsonschema:"all sessions, if several share the name"`
}

// SessionInfoOf converts a session for JSON output.
func SessionInfoOf(s session.Session) SessionInfo {
	info := SessionInfo{Host: s.Host, Folder: s.Folder, Branch: s.Branch, State: string(s.State), StoppedBy: string(s.StoppedBy)}
	for _, branch := range s.Pushed {
		if !slices.Contains(info.Pushed, branch.Branch) { // it may have been pushed to several repositories
			info.Pushed = append(info.Pushed, branch.Branch)
		}
	}
	if !s.LimitedUntil.IsZero() {
		info.LimitedUntil = s.LimitedUntil.UTC().Format(time.RFC3339)
	}
	if !s.PausedUntil.IsZero() {
		info.PausedUntil = s.PausedUntil.UTC().Format(time.RFC3339)
	}
	return info
}

// PresenceOf converts the sessions of an agent for JSON output.
func PresenceOf(a session.Agent) (p Presence) {
	for i, s := range a.Sessions {
		info := SessionInfoOf(s)
		if i == 0 {
			p.SessionInfo = info
		}
		if len(a.Sessions) > 1 {
			p.Sessions = append(p.Sessions, info)
		}
	}
	return p
}

// LastWords returns what the agents last said, by name. It is not part of Agent or Status, so that it
// reaches only the front ends that the person reads (SEE-6.2).
func (s *Service) LastWords(agents []Agent) map[string]rules.LastWords {
	if s.options.HidesLastWords != nil && s.options.HidesLastWords() {
		return nil
	}
	var names []string
	for _, a := range agents {
		if len(a.Wake.Sessions) > 0 {
			names = append(names, a.Name)
		}
	}
	return s.Sessions.Turns.LastWords(names)
}
