// Package builds holds what hooks, status and the poller share about watched branches: the names and
// formats of their stored states, the requests of tundish ci, the findings for the user, and the port
// through which the poller reads a forge. It links no HTTP.
//
// Start reading at [Builds] in builds.go and [Forge] in forge.go. The subpackage poller runs the
// rounds, and each other subpackage is the adapter of one forge.
package builds

import (
	"cmp"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/forges"
)

// Builds gives access to the watched branches of one user's sessions. It is safe for concurrent use,
// and must not be copied.
type Builds struct {
	Inbox    *app.Internal
	Sessions *session.Registry
	Now      func() time.Time
	Trust    func() []string // returns the setting watch.trust as it is now
	Program  string          // how advice spells the tundish command, such as "tundish --db /srv/t.db"
	// WatchedServers returns the setting watch.hosts as it is now. It may be nil.
	WatchedServers func() forges.Servers

	summaries summaryCache
}

// Servers returns the setting watch.hosts as it is now.
func (b *Builds) Servers() forges.Servers {
	if b.WatchedServers == nil {
		return nil
	}
	return b.WatchedServers()
}

// serverOf returns the server of a branch. If it is not listed, its words are those of kind, which may come
// from a stored state. Its address never does (WATCH-11).
func serverOf(listed forges.Servers, u session.Upstream, kind forges.Kind) forges.Server {
	name := strings.ToLower(cmp.Or(u.KnownServer(), u.Server))
	if !listed.Watches(name) {
		listed = forges.Servers{name: {Kind: kind}}
	}
	return listed.Server(name)
}
