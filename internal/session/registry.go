package session

import (
	"path/filepath"

	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/git"
	"github.com/tundish-go/tundish/internal/session/lockfiles"
	"github.com/tundish-go/tundish/internal/session/polling"
	"github.com/tundish-go/tundish/internal/session/reconcile"
	"github.com/tundish-go/tundish/internal/session/records"
	"github.com/tundish-go/tundish/internal/session/screen"
)

type (
	// Record is what is known about a session.
	Record = rules.Session
	// Upstream is a branch on a server.
	Upstream = rules.Upstream
)

// Registry knows one user's sessions on this machine that use one database. It keeps
// in memory only what unchanged files have told, and is safe for concurrent use.
type Registry struct {
	*reconcile.Reconciler
	polling.Supervisor

	blockerFor func(rules.Facts, inbox.Subscription) rules.WakeBlocker // rules.Check, for both the waiter and status
	traces     screen.Traces
}

// Open returns the registry of a database. It creates no file. local is the path next to
// which this machine keeps files about the database.
func Open(home, local string, server bool) *Registry {
	absolute, _ := filepath.Abs(local) // without a working directory, the database cannot be opened either
	database := filepath.Join(git.Resolve(filepath.Dir(absolute)), filepath.Base(absolute))
	r := &reconcile.Reconciler{LockFiles: lockfiles.Beside(local, server), Records: records.Open(home, database), Home: home, Server: server}
	return &Registry{Reconciler: r, Supervisor: polling.For(r), blockerFor: rules.WakeBlockerFor}
}
