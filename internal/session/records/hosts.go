package records

import (
	"context"
	"encoding/json"
	"maps"

	"github.com/tundish-go/tundish/domain"
)

const hostsFile = "hosts"

// ResolvedHosts maps the hosts in git remotes, which may be ssh aliases, to their real names. It
// has only the hosts that a poller has resolved.
func (r *Store) ResolvedHosts() map[string]string { return parseHosts(r.Get(hostsFile)) }

// SaveResolvedHosts adds entries to ResolvedHosts, or replaces them. It takes the store's lock only
// if one of them is new. It stores nothing for a database that no session has used.
func (r *Store) SaveResolvedHosts(ctx context.Context, resolved map[string]string) error {
	withResolved := func(text string) map[string]string {
		hosts := map[string]string{}
		maps.Copy(hosts, parseHosts(text))
		maps.Copy(hosts, resolved)
		return hosts
	}
	if text := r.Get(hostsFile); maps.Equal(withResolved(text), parseHosts(text)) || !r.Used() {
		return nil
	}
	return r.Edit(ctx, hostsFile, func(text string) string { return domain.JSON(withResolved(text)) })
}

func parseHosts(text string) (hosts map[string]string) {
	_ = json.Unmarshal([]byte(text), &hosts) // without the file there are none
	return hosts
}
