package handlers

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// identifyCaller returns the subscriber on whose behalf a call runs. as is the value of the call's
// "as" argument, and may be empty. The caller's session is looked up for each call, because a
// server can start before its session has a name, and can serve several sessions (MCP-2, SES-5).
func (s *Set) identifyCaller(c *rpc.Call, as string) (session.Caller, error) {
	isUnbound := s.deps.Subscriber == "" && s.deps.Host == ""
	if as != "" && (s.servesProgram || isUnbound) {
		return callerNamed(as), inbox.CheckSubscriber(as)
	}

	own := s.ownCaller(c.Conversation)
	switch {
	case own.Sender == "":
		return own, domain.Invalidf("give a string (the subscriber for whom the call is)", "as is missing")
	case slices.Contains(own.Also, as):
		return callerNamed(as), nil
	case as != "" && as != own.Sender:
		return own, domain.Invalidf("leave as out", "this server serves the subscriber %s only, and the call is for %q", own.Sender, domain.Shorten(as))
	}
	return own, nil
}

// ownCaller returns the subscriber for calls that have no "as" argument. conversation is the host's
// id for the conversation, or "". In order of precedence, the result is the configured subscriber,
// the conversation's session, the configured role, or the user.
func (s *Set) ownCaller(conversation string) session.Caller {
	own := callerNamed(s.deps.Subscriber)
	if own.Sender == "" || s.deps.Host != "" {
		found := s.deps.Caller(conversation)
		// If the configured subscriber is just the session's name or role, use the session, which
		// carries more than the name.
		namesSession := own.Sender == found.Name || own.Sender == found.ServerRole
		if own.Sender == "" || namesSession {
			own = found
		}
	}
	if own.Name == "" && conversation == "" && s.deps.Role != "" {
		own = callerNamed(s.deps.Role)
	}
	if own.Sender == "" {
		own = callerNamed(s.deps.Person)
	}
	return own
}

func callerNamed(name string) session.Caller { return session.Caller{Name: name, Sender: name} }

// IdentifyReader is identifyCaller for a call that reads mail. It also fails if the session has no
// name under which to read (SES-6).
func (s *Set) IdentifyReader(c *rpc.Call, as string) (session.Caller, error) {
	who, err := s.identifyCaller(c, as)
	return who, cmp.Or(err, who.RequireName())
}
