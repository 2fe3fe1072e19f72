package records

import (
	"context"
	"encoding/json"
	"maps"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// RealServers returns the real names of the servers that a poller has resolved.
func (r *Store) RealServers() session.RealServers {
	names := parseServers(r.read(realServersFile))
	maps.DeleteFunc(names, isApproval)
	return names
}

// SaveRealServers adds entries to RealServers, or replaces them. It takes the store's lock only if one
// of them is new. It stores nothing for a database that no session has used.
func (r *Store) SaveRealServers(ctx context.Context, resolved session.RealServers) error {
	withResolved := func() session.RealServers {
		names := session.RealServers{}
		maps.Copy(names, r.RealServers())
		maps.Copy(names, resolved)
		return names
	}
	if maps.Equal(withResolved(), r.RealServers()) || !r.Used() {
		return nil
	}
	return r.WithLock(ctx, func(context.Context) error {
		if err := r.moveEarlierApprovals(); err != nil {
			return err
		}
		return r.replace(r.file(realServersFile), []byte(domain.JSON(withResolved())))
	})
}

func parseServers(text string) (servers map[string]string) {
	if text != "" {
		_ = json.Unmarshal([]byte(text), &servers) // the next write replaces a damaged file
	}
	return servers
}

// Resolve returns a branch with the real name of its server. Every hook reads a record, so Resolve
// reads no file for a branch on github.com, or if there is no branch.
func (r *Store) Resolve(u session.Upstream) session.Upstream {
	if u.Server == "" || u.KnownServer() == session.PublicGitHub {
		return u
	}
	return r.RealServers().Resolve(u)
}

// withRealServer sets the real name of the server of a record's branch, and returns s, which may be nil.
func (r *Store) withRealServer(s *session.Session) *session.Session {
	if s != nil {
		s.Upstream = r.Resolve(s.Upstream)
	}
	return s
}

// resolvePushes sets the real names of the servers of pushes.
func (r *Store) resolvePushes(pushes session.Pushes) session.Pushes {
	if pushes.Any() {
		r.RealServers().ResolvePushes(&pushes)
	}
	return pushes
}
