package mcpserver

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/session"
)

// identifyCaller returns the subscriber on whose behalf a call runs. as is the call's argument of
// that name, which may be empty. The session is looked up for each call, because a server can start
// before its session has a name, and can serve several sessions (MCP-2, SES-5).
func (s *server) identifyCaller(ctx context.Context, as string) (session.Caller, error) {
	named := func(name string) session.Caller { return session.Caller{Name: name, Sender: name} }
	if as != "" && (s.allowsAnySubscriber || s.deps.Subscriber == "" && s.deps.Host == "") {
		return named(as), inbox.CheckSubscriber(as)
	}
	own, id := named(s.deps.Subscriber), callFrom(ctx).session
	if own.Sender == "" || s.deps.Host != "" {
		if found := s.deps.Caller(id); slices.Contains([]string{"", found.Name, found.ServerRole}, own.Sender) {
			own = found
		}
	}
	if own.Name == "" && id == "" && s.deps.Role != "" {
		own = named(s.deps.Role)
	}
	if own.Sender == "" {
		own = named(s.deps.Person)
	}
	switch {
	case own.Sender == "":
		return own, invalid("give a string (the subscriber for whom the call is)", "as is missing")
	case slices.Contains(own.Also, as):
		return named(as), nil
	case as != "" && as != own.Sender:
		return own, invalid("leave as out", "this server serves the subscriber %s only, and the call is for %q", own.Sender, domain.Shorten(as))
	}
	return own, nil
}

// identifyReader is identifyCaller for a call that reads mail. It also fails if the session has no
// name under which to read (SES-6).
func (s *server) identifyReader(ctx context.Context, as string) (session.Caller, error) {
	who, err := s.identifyCaller(ctx, as)
	return who, cmp.Or(err, who.Unnamed())
}
