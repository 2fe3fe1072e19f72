package records

import (
	"context"
	"encoding/json"
	"maps"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/session"
)

const hostsFile = "hosts"

// RealHosts returns the real names of the hosts that a poller has resolved.
func (r *Store) RealHosts() session.RealHosts { return parseHosts(r.Get(hostsFile)) }

// SaveRealHosts adds entries to RealHosts, or replaces them. It takes the store's lock only if one of
// them is new. It stores nothing for a database that no session has used.
func (r *Store) SaveRealHosts(ctx context.Context, resolved session.RealHosts) error {
	withResolved := func(text string) session.RealHosts {
		hosts := session.RealHosts{}
		maps.Copy(hosts, parseHosts(text))
		maps.Copy(hosts, resolved)
		return hosts
	}
	if text := r.Get(hostsFile); maps.Equal(withResolved(text), parseHosts(text)) || !r.Used() {
		return nil
	}
	return r.Edit(ctx, hostsFile, func(text string) string { return domain.JSON(withResolved(text)) })
}

func parseHosts(text string) (hosts session.RealHosts) {
	if text != "" {
		_ = json.Unmarshal([]byte(text), &hosts) // the poller replaces a damaged file
	}
	return hosts
}

// Resolve returns a branch with the real name of its host. Every hook reads a record, so Resolve
// reads no file for a branch on github.com, or if there is no branch.
func (r *Store) Resolve(u session.Upstream) session.Upstream {
	if u.Host == "" || u.Server() == session.PublicGitHub {
		return u
	}
	return r.RealHosts().Resolve(u)
}

// resolveRecord sets the real name of the host of a record's branch. s may be nil.
func (r *Store) resolveRecord(s *session.Session) *session.Session {
	if s != nil {
		s.Upstream = r.Resolve(s.Upstream)
	}
	return s
}

// resolvePushes sets the real names of the hosts of pushes.
func (r *Store) resolvePushes(pushes session.Pushes) session.Pushes {
	if pushes.Any() {
		r.RealHosts().ResolvePushes(&pushes)
	}
	return pushes
}
