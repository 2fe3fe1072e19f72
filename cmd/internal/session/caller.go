package session

import (
	"cmp"
	"slices"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Call describes where a command or an MCP tool call comes from.
type Call struct {
	Getenv  func(name string) string
	Host    string // the host that started this MCP server; empty if unknown, and in a shell
	Session string // the host's id of the conversation, if the call has one
}

// Caller is the agent that has made a Call. The zero value means that the call came from a person
// or a program.
type Caller struct {
	Host                string   // the host's name, as in pull --hook
	Key                 string   // the key of its session; empty if the session has no record
	Name                string   // the subscriber whose mail it reads; empty for a run that gets none
	Also                []string // other subscribers whose mail it reads: see app.Pull
	Sender              string   // the name under which it sends, even if Name is empty
	ServerRole          string   // the TUNDISH_AS that its commands inherit from a shared server; treat it as an alias of Name
	BranchSubscriptions []string // if Name is a role, the branch subscriptions of this session
}

// Wants implements app.Pull.Wants. It excludes the branches of other sessions that share the
// caller's role.
func (c Caller) Wants(sub inbox.Subscription) bool {
	isNamedByRole := c.Host != "" && len(c.Also) == 0
	if !isNamedByRole || !sub.IsRoute() {
		return true
	}
	return slices.Contains(c.BranchSubscriptions, sub.Name)
}

// Caller finds the session behind a call (SES-5). If one agent has started another, both match, and
// the one whose conversation began last wins.
func (r *Registry) Caller(c Call) Caller {
	hosts := host.Enclosing(c.Getenv)
	for _, name := range host.Names() {
		if name == c.Host || r.Records.ByConversation(name, c.Session) != nil {
			agentHost, _ := host.Find(name)
			hosts = []host.Host{agentHost}
		}
	}

	began := func(s *Record) time.Time { return r.Records.LinkedAt(s.Host, s.Conversation) }
	var found *Record
	for _, agentHost := range hosts {
		s := r.callingSession(agentHost, c)
		if s != nil && (found == nil || began(s).After(began(found))) {
			found = s
		}
	}

	switch {
	case found != nil:
		c := Caller{Host: found.Host, Key: found.Key, Name: found.Name, Also: found.SharedRoles(), Sender: found.Name, ServerRole: found.Roles.Server}
		if !found.HasOwnName() {
			c.BranchSubscriptions = found.BranchSubscriptions
		}
		return c
	case len(hosts) > 0:
		return Caller{Host: hosts[0].Name, Sender: hosts[0].Name + ".run"}
	}
	return Caller{}
}

// callingSession returns the session of one host that a call comes from, or nil. The process takes
// precedence over the conversation, which may have been resumed in another process.
func (r *Registry) callingSession(agentHost host.Host, c Call) *Record {
	conversation := cmp.Or(c.Session, c.Getenv(agentHost.Sessions.ConversationVariable))
	byConversation := r.Records.ByConversation(agentHost.Name, conversation)
	if byConversation != nil && (c.Session != "" || agentHost.Sessions.Detached) { // one process runs all conversations
		return byConversation
	}

	h := Hook{Host: agentHost, Getenv: c.Getenv}
	hostPID := h.hostPID()
	if c.Host != "" { // an MCP server may have inherited the variable from another session
		hostPID = 0
	}
	p := process.OfHost(agentHost, hostPID)
	isSurelyHost := hostPID != 0 || p.Is(agentHost)
	if !isSurelyHost && c.Host == "" {
		return byConversation
	}

	folder, isServer := h.folder(), p.IsServer(agentHost)
	candidates := slices.DeleteFunc(r.Records.Sessions(), func(s *Record) bool {
		if s.Host != agentHost.Name || s.Process != p.ID {
			return true
		}
		isSessionOfFolder := s.Folder == folder && !s.Headless && !s.App
		return isServer && !isSessionOfFolder
	})
	if s := rules.LikeliestCaller(candidates, process.PIDNamespace(), conversation); s != nil {
		return s
	}
	if isSurelyHost && !isServer {
		return nil
	}
	return byConversation
}

// MissesOutput reports whether the agent that started a command would not see output that the
// command printed now. Some hosts ignore output once the turn has ended (MSG-5).
func (r *Registry) MissesOutput(c Caller) bool {
	if agentHost, _ := host.Find(c.Host); !agentHost.Sessions.IgnoresLateOutput || c.Key == "" {
		return false
	}
	s := r.Records.ByKey(c.Key)
	if s == nil {
		return true
	}
	return !r.traces.Activity(s).InTurn
}

// RequireName returns an error if the caller is an agent without a name, which gets no mail
// (SES-6).
func (c Caller) RequireName() error {
	if c.Host == "" || c.Name != "" {
		return nil
	}
	return &domain.Error{
		Code: domain.Invalid, Text: "this run of " + c.Host + " has no name, so it gets no mail", Remedy: "give it a role with TUNDISH_AS, or run tundish doctor",
	}
}

// WithRoleFallback calls do, which must act on a subscription as the subscriber *who. If *who is
// the caller and do returns NotFound, it sets *who to each of the caller's shared roles in turn and
// tries again. If all fail with NotFound, it restores *who and returns the first result.
func WithRoleFallback[T any](c Caller, who *string, do func() (T, error)) (T, error) {
	done, err := do()
	if *who != c.Name || domain.CodeOf(err) != domain.NotFound {
		return done, err
	}
	for _, *who = range c.Also {
		if done, err := do(); domain.CodeOf(err) != domain.NotFound {
			return done, err
		}
	}
	*who = c.Name
	return done, err
}
