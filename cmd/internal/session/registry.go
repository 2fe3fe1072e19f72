package session

import (
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/lockfiles"
	"github.com/tundish-go/tundish/cmd/internal/session/polling"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/cmd/internal/session/screen"
	"github.com/tundish-go/tundish/cmd/internal/session/sources"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

type (
	// Record is the stored state of a session.
	Record = rules.Session
	// Upstream is a branch on a server.
	Upstream = rules.Upstream
)

// Registry gives access to one user's sessions of one database on this machine. Its only state in
// memory is a cache of what has not changed. It is safe for concurrent use.
type Registry struct {
	*reconcile.Reconciler
	polling.Supervisor
	Turns   turns.Tracker
	Sources sources.Tracker
	// LastInput returns the latest time at which the terminal of a session may have had input, or the zero time if
	// that is unknown.
	LastInput func(*Record) time.Time

	blockerFor func(rules.Facts, inbox.Subscription) rules.WakeBlocker // rules.WakeBlockerFor, for both the waiter and status
	traces     *screen.Traces
	coming     sync.Map                  // by name: the last result of comingMail
	resumedAt  atomic.Pointer[time.Time] // when this process last found that it had been suspended
}

// Open returns the registry of a database, and creates no file. local is the database's path. If
// server is true, the database is on a server, and local is a path on this machine that identifies
// it and determines where its lock files go.
func Open(home, local string, server bool) *Registry {
	absolute, _ := syspath.Abs(local) // without a working directory, the database cannot be opened either
	database := filepath.Join(git.Resolve(filepath.Dir(absolute)), filepath.Base(absolute))
	r := &reconcile.Reconciler{LockFiles: lockfiles.Beside(local, server), Records: records.Open(home, database), Home: home, Database: database, Server: server}
	traces := new(screen.Traces)
	return &Registry{
		Reconciler: r, Supervisor: polling.For(r), Turns: turns.For(r, traces), Sources: sources.For(r, traces), LastInput: lastInput,
		blockerFor: rules.WakeBlockerFor, traces: traces,
	}
}
