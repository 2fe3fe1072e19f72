// Package reconcile keeps the bindings in the inbox consistent with the records of sessions. The
// records are the source of truth, and every change of a binding is derived from them. Start with
// [Reconciler.Run] in reconcile.go.
package reconcile

import (
	"context"
	"slices"
	"strings"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/lockfiles"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// Reconciler observes and changes one user's sessions of one database on this machine.
type Reconciler struct {
	lockfiles.LockFiles
	Records  *records.Store
	Home     string
	Database string            // the path of its file
	Server   bool              // other machines use the database too
	Release  string            // the version of this program, such as 0.3.0
	Lookup   searchpath.Lookup // finds each program that is started for a session
}

// Observe returns the open records, with Ended and Moved set from the current state of their
// processes and worktrees.
func (r *Reconciler) Observe() *rules.KnownSessions { return r.observe(r.Records.Sessions()) }

// ObserveSharers is like Observe, but returns only s and the sessions that share a branch
// subscription with it. That is all that [rules.KnownSessions.Leader] needs.
func (r *Reconciler) ObserveSharers(s *rules.Session) *rules.KnownSessions {
	shared := func(subscription string) bool { return slices.Contains(s.BranchSubscriptions, subscription) }
	return r.observe(slices.DeleteFunc(r.Records.Sessions(), func(other *rules.Session) bool {
		return other.Key != s.Key && !slices.ContainsFunc(other.BranchSubscriptions, shared)
	}))
}

func (r *Reconciler) observe(open []*rules.Session) *rules.KnownSessions {
	for _, s := range open {
		s.Ended, s.Moved = !r.Alive(s), MayHaveMoved(s)
	}
	return &rules.KnownSessions{Open: open}
}

// AnyLiving reports whether the host of any wanted session still runs. It stops at the first match,
// so it usually inspects only one process.
func (r *Reconciler) AnyLiving(wanted func(*rules.Session) bool) bool {
	return slices.ContainsFunc(r.Records.Sessions(), func(s *rules.Session) bool { return wanted(s) && r.Alive(s) })
}

// Living returns the records of the sessions whose hosts still run.
func (r *Reconciler) Living() []*rules.Session {
	return slices.DeleteFunc(r.Records.Sessions(), func(s *rules.Session) bool { return !r.Alive(s) })
}

// Alive reports whether the host of a session still runs. For a session in another PID namespace,
// it judges by the waiter's lock and the time of the last hook. A sandboxed caller can neither see
// the process nor write the store, so for it every such session counts as alive.
func (r *Reconciler) Alive(s *rules.Session) bool {
	if s.PIDNamespace == process.PIDNamespace() {
		born := process.StartTime(s.Process)
		return process.Runs(s.Process) && (born == "" || born == s.StartTime)
	}
	liveness, _ := r.Liveness(s.Name, LockFileID(s))
	liveness.HasWaiter, liveness.SinceLastHook = liveness.HasWaiter || r.Records.WaiterOf(s).Waits, time.Since(r.Records.TouchedAt(s))
	return liveness.Alive() || r.Records.Writable() != nil
}

// Neighbors returns the sessions that have a lock file but are not among the given records, such as
// those in other containers. A session that is named by a role is included only while its waiter
// runs. Such a session reserves no name, so only its waiter keeps its lock file up to date.
func (r *Reconciler) Neighbors(open []*rules.Session) []rules.Neighbor {
	own := map[string]bool{}
	for _, s := range open {
		own[LockFileID(s)] = true
	}
	others := r.LockFiles.Sessions(func(_, id string) bool { return !own[id] })
	return slices.DeleteFunc(others, func(n rules.Neighbor) bool { return strings.HasPrefix(n.ID, rolePrefix) && !n.HasWaiter })
}

// rolePrefix begins the id in the lock file of a session that is named by a role.
const rolePrefix = "role-"

// LockFileID returns the id that is part of the name of a session's lock file.
func LockFileID(s *rules.Session) string {
	if s.HasOwnName() {
		return records.ID(s)
	}
	return rolePrefix + records.ID(s)
}

// Edit applies do to the stored record of a session under the store's lock, and copies the result
// to s. It does nothing if the session has been closed. Use Update for a change that can affect
// bindings.
func (r *Reconciler) Edit(ctx context.Context, s *rules.Session, do func(*rules.Session) error) error {
	return r.Records.WithLock(ctx, func(context.Context) error {
		stored := r.Records.ByKey(s.Key)
		if stored == nil {
			return nil
		}
		if err := do(stored); err != nil {
			return err
		}
		*s = *stored
		return r.Records.Save(s)
	})
}

// Siblings returns this user's open sessions of other databases on servers, except the session with
// the given key. Such a database may be this one under another address, so the names of these
// sessions count as taken. It returns nil if this database is a file.
func (r *Reconciler) Siblings(key string) (all []rules.Neighbor) {
	if !r.Server {
		return nil
	}
	for _, store := range r.Records.All() {
		for _, s := range (&Reconciler{LockFiles: r.LockFiles, Records: store}).Living() {
			if s.Remote && s.Key != key && store.Folder() != r.Records.Folder() {
				all = append(all, rules.Neighbor{Name: s.Name, Liveness: rules.Liveness{HasWaiter: true}})
			}
		}
	}
	return all
}
