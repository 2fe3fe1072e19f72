package session

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/notifier"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// Only the packages below session use Registry.Records. This file has what the others need of it.

// ServerNames stores the real names of the servers in git remotes, and which servers may get a token.
type ServerNames interface {
	RealServers() rules.RealServers
	SaveRealServers(context.Context, rules.RealServers) error
	Resolve(Upstream) Upstream
	ApprovedServers() map[string]string
	ApproveServers(context.Context, map[string]string) error
}

// Servers returns the store of the servers' names.
func (r *Registry) Servers() ServerNames { return r.Records }

// ClosedPushes returns the pushes of closed sessions that are still watched, red, or in an open pull request.
func (r *Registry) ClosedPushes() rules.ClosedPushes { return r.Records.ClosedPushes() }

// EditClosedPushes replaces the result of ClosedPushes.
func (r *Registry) EditClosedPushes(ctx context.Context, edit func(rules.ClosedPushes) rules.ClosedPushes) error {
	return r.Records.EditClosedPushes(ctx, edit)
}

// SetAside returns the entries that the user has set aside.
func (r *Registry) SetAside() rules.SetAside { return r.Records.SetAside() }

// EditSetAside replaces the result of SetAside.
func (r *Registry) EditSetAside(ctx context.Context, edit func(rules.SetAside) rules.SetAside) error {
	return r.Records.EditSetAside(ctx, edit)
}

// Notifier returns the means to observe the notifier, and to become it.
func (r *Registry) Notifier() notifier.Supervisor {
	return notifier.For(r.Records, r.Release, r.Lookup)
}

// IsUsed reports whether any session has used the database. If so, an agent's sandboxed commands may
// be able to write to the database's folder.
func (r *Registry) IsUsed() bool { return r.Records.Used() }

// CheckWritable returns an error if a hook could not record a session. It creates no file.
func (r *Registry) CheckWritable() error { return r.Records.Writable() }

// UserID returns the random id of this user, or "" if there is none yet.
func (r *Registry) UserID() string { return r.Records.User() }

// OpenSession returns the record of the open session with a key, or nil.
func (r *Registry) OpenSession(key string) *Record { return r.Records.ByKey(key) }

// LastBranch returns the branch on which the last session of a name was closed. ok is false if no
// session of that name is closed.
func (r *Registry) LastBranch(name string) (branch Upstream, ok bool) {
	last := r.Records.ClosedAs(name)
	if last == nil {
		return branch, false
	}
	return r.Records.Resolve(last.Upstream), true
}

// Waiters returns the waiters that have registered, including those that have ended since.
func (r *Registry) Waiters() ([]records.WaiterInfo, error) { return r.Records.Waiters() }

// SweepIfDue is like Sweep, but does nothing if a recent sweep has left nothing to do.
func (r *Registry) SweepIfDue(ctx context.Context, in *app.Internal) {
	if !r.Records.IsSweepCurrent() {
		r.Sweep(ctx, in)
	}
}

// HistoryVersion returns a number that changes when an event is recorded.
func (r *Registry) HistoryVersion() int64 { return r.Records.EventsVersion() }

// LastHookAtWork returns when a session or one of its subagents last ran a hook, and whether their work goes on.
func (r *Registry) LastHookAtWork(s *Record) (at time.Time, isAtWork bool) {
	return r.Turns.LastHookAtWork(s)
}
