package session

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
	"github.com/tundish-go/tundish/internal/session/git"
	"github.com/tundish-go/tundish/internal/session/process"
	"github.com/tundish-go/tundish/internal/session/pushes"
	"github.com/tundish-go/tundish/internal/session/reconcile"
	"github.com/tundish-go/tundish/internal/session/records"
	"github.com/tundish-go/tundish/internal/session/screen"
)

// Identify returns the session of a hook, and registers it if it is new or has changed. The result
// has no Name if the session gets no mail (SES-4, SES-6, SES-7).
func (r *Registry) Identify(ctx context.Context, h *Hook) (*Record, error) {
	id := h.Input.Session
	if role := h.role(); role != "" && id == "" && h.hostPID() == 0 {
		return &Record{Name: role, Host: h.Host.Name, Headless: h.Host.ModeOf(h.Getenv) == host.Headless}, nil
	}
	known := r.Records.ByConversation(h.Host.Name, id)
	if known != nil {
		h.roles = known.Roles
	}
	shown := known != nil && known.Conversation == id
	continued := shown && r.ownsConversation(h, known)
	if continued && r.isUpToDate(h, known) {
		return known, nil
	}
	if !shown && r.isAbandoned(h) {
		return &Record{}, nil
	}
	s := r.observeSession(h)
	if continued && known.FitsRole(h.role()) { // the record knows better where the conversation is shown
		s.Key, s.Process, s.StartTime, s.PIDNamespace, s.App = known.Key, known.Process, known.StartTime, known.PIDNamespace, known.App
	} else if known = r.Records.ByKey(s.Key); known != nil && !known.SameProcess(s) {
		known = nil
	}
	switch {
	case h.Nameless(), s.Headless && h.role() != "" && r.hasInheritedRole(h, s):
		return &Record{}, nil
	case known != nil && id == "" && r.isUpToDate(h, known):
		return known, nil
	case s.Script:
		s.ClassifyScript(known, r.lastRecord(h, s), h.Input.Typed && r.Records.HadScriptTurn(s))
	}
	if s.Headless && h.role() == "" {
		return s, nil
	}
	return r.register(ctx, h, s, known == nil)
}

// ownsConversation reports whether the hook's conversation still runs in the session s that last
// showed it. The user may have resumed the conversation in another process.
func (r *Registry) ownsConversation(h *Hook, s *Record) bool {
	told := h.hostPID()
	if told == 0 {
		return !h.provesOnScreen() || r.Alive(s)
	}
	inTurn := h.Input.Event != "" && !h.provesOnScreen() // otherwise a restarted container may have given the id again
	return told == s.Process && (inTurn || s.PIDNamespace == process.PIDNamespace() && r.Alive(s))
}

// isUpToDate reports whether a hook can use a record unchanged. Once a minute it also renews the
// session's lock file. If that file is gone, a session in another container has taken the name.
func (r *Registry) isUpToDate(h *Hook, s *Record) bool {
	recent := time.Now().Unix()/60 == time.UnixMicro(s.WorkedAt).Unix()/60
	return s.FitsRole(h.role()) && !(s.Script && h.Input.Typed) && (recent || !s.HasOwnName() || r.RenewSession(s.Name, reconcile.LockFileID(s)))
}

// isAbandoned reports whether the hook's conversation is still running in the background, although
// its session has switched to another one.
func (r *Registry) isAbandoned(h *Hook) bool {
	return h.Host.Sessions.Detached && !h.provesOnScreen() && !r.Records.LinkedAt(h.Host.Name, h.Input.Session).IsZero() &&
		process.OfHost(h.Host, h.hostPID()).Is(h.Host)
}

// observeSession builds a record for the session of a hook from the hook's input and the host's
// process. The record has no name yet.
func (r *Registry) observeSession(h *Hook) *Record {
	agentHost, p := h.Host, process.OfHost(h.Host, h.hostPID())
	s := &Record{Host: agentHost.Name, Folder: h.folder(), PIDNamespace: process.PIDNamespace(), Conversation: h.Input.Session, Transcript: h.Input.Transcript, Remote: r.Server}
	s.Headless = agentHost.ModeOf(h.Getenv) == host.Headless || p.IsBatch(agentHost) || h.Input.Unattended()
	s.Script = s.Headless && p.HasArg(agentHost.Sessions.Script)
	if h.Process == 0 { // a detached waiter still has the server's environment
		h.roles = rules.Roles{}
	}
	if s.App = agentHost.Sessions.Detached && p.IsServer(agentHost) && !s.Headless; s.App && p.HasArg(agentHost.Sessions.Shared) {
		terminal, ok := screen.Terminal(r.Records, agentHost, h.Input)
		if h.roles.Server, _ = p.Role(); ok {
			h.roles, p, s.App = rolesOf(terminal, p), terminal, false
		}
	}
	s.Roles, s.Process, s.StartTime, s.Key = h.roles, p.ID, process.StartTime(p.ID), keyOf(agentHost, p, s)
	if known := r.Records.ByProcess(s.Key, s.PIDNamespace); known != nil {
		s.Key = known.Key
	} else {
		s.Key = records.KeyIn(s.Key, s.PIDNamespace)
	}
	if !p.IsServer(agentHost) && !p.Started.IsZero() {
		s.Began = -int64(time.Since(p.Started).Seconds()) // register adds the inbox's current time
	}
	if trace := agentHost.Sessions.Trace; trace != nil {
		s.Trace = trace(r.Home, h.Getenv, p.ID, h.Input)
	}
	return s
}

// keyOf returns the key of a session, which is unique within this PID namespace.
func keyOf(agentHost host.Host, p process.Process, s *Record) string {
	key := records.Key(agentHost.Name, p.ID)
	if s.App {
		return records.KeyIn(key, s.Conversation)
	}
	if p.IsServer(agentHost) {
		key = records.KeyFor(key, s.Folder)
	}
	if s.Headless && !s.Script || agentHost.Sessions.Detached && !p.Is(agentHost) {
		key = records.KeyFor(key, s.Conversation)
	}
	return key
}

// hasInheritedRole reports whether a run has its role only because an agent with that role started
// it.
func (r *Registry) hasInheritedRole(h *Hook, s *Record) bool {
	if host.Inherits(h.role(), s.Process, h.Getenv) {
		return true
	}
	return slices.ContainsFunc(host.Enclosing(h.Getenv), func(agentHost host.Host) bool {
		parent := r.callingSession(agentHost, Call{Getenv: h.Getenv})
		return parent != nil && parent.Process != s.Process && (parent.Name == h.role() || parent.Roles.Server == h.role()) && r.Alive(parent)
	})
}

// lastRecord returns the record with which the hook's conversation was last closed or left, or nil.
// The record has no name if that name has been forgotten since, or is in use.
func (r *Registry) lastRecord(h *Hook, s *Record) *Record {
	last := r.Records.Past(s.Host, h.Input.Session)
	if last == nil && !s.Script && h.Input.Source != "startup" && h.Input.Source != "clear" { // earlier releases kept only the last record of each name
		closed := r.Records.Closed()
		if i := slices.IndexFunc(closed, func(c *Record) bool { return c.Host == s.Host && c.Conversation == s.Conversation }); i >= 0 {
			last = closed[i]
		}
	}
	if last == nil {
		return nil
	}
	closed := r.Records.ClosedAs(last.Name)
	if closed == nil || closed.NameFolder() != last.NameFolder() || slices.ContainsFunc(r.Living(), func(open *Record) bool { return open.Name == last.Name }) {
		last.Name, last.Role = "", ""
	}
	return last
}

// register stores a session that observeSession has returned, and returns its final record. fresh
// is false if the session is open already, and has only changed or switched conversations.
func (r *Registry) register(ctx context.Context, h *Hook, s *Record, fresh bool) (entered *Record, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	reconcile.Locate(s)
	a := rules.Arrival{Session: *s, Short: cmp.Or(h.Host.Sessions.Short, h.Host.Name), Subagent: h.Input.Subagent, Now: time.Now().UnixMicro()}
	a.Name, a.Role = h.role(), cmp.Or(h.As, h.Host.Name)
	if fresh && a.Name == "" && len(h.Recipes) > 0 {
		a.Recipes, a.Checkout = h.Recipes, r.Checkout(ctx, s.Folder)
	}
	err = h.Inbox(ctx, func(in *app.Inbox) error {
		if a.Name == "" { // connect to a server before the lock, for which other new sessions wait
			now, err := in.Now(ctx)
			if a.Began += now; err != nil {
				return err
			}
			defer r.LockNames(ctx)()
		}
		return r.Run(ctx, in, func(ctx context.Context, set *rules.SessionSet) (_ *Record, err error) {
			entered, err = r.enter(ctx, in, h, set, a)
			return entered, err
		})
	})
	if err != nil && a.Name != "" { // a role gets its mail all the same
		s.Name, s.Key = a.Name, ""
		return s, nil
	}
	return entered, err
}

// enter gathers the facts that the rules need to admit a conversation, and saves what a session
// leaves behind when it switches conversations. It runs under the store's lock.
func (r *Registry) enter(ctx context.Context, in *app.Inbox, h *Hook, set *rules.SessionSet, a rules.Arrival) (_ *Record, err error) {
	var left Record
	known := set.InProcessOf(&a)
	if known != nil {
		left = *known
	}
	set.Elsewhere = append(set.Elsewhere, r.Siblings(a.Key)...)
	if a.Last = r.lastRecord(h, &a.Session); a.Name == "" && set.NeedsName(&a) {
		user, err := r.User(ctx, in)
		if err != nil {
			return nil, err
		}
		if a.Stem, err = in.ReserveFolder(ctx, filepath.Base(a.Folder), user+a.Folder); err != nil {
			return nil, err
		}
	}
	s := set.Enter(a)
	r.carryFailedMail(set, &left, s)
	if s == known && s.Conversation != left.Conversation {
		if h.Host.Sessions.Detached {
			s.Replay = r.Records.ScheduleReplay(s, h.Host.Sessions.Loaded(s.Trace)[s.Conversation])
		}
		left.Pushes = rules.Pushes{} // they stay with the session
		return s, errors.Join(r.Records.SavePast(&left), r.Records.CarryWork(&left, s))
	}
	if last := r.Records.ClosedAs(s.Name); s != known && s.HasOwnName() && s.Recipes == nil && last != nil {
		s.Recipes = last.Recipes // for a waiter that starts long before the first hook
	}
	return s, nil
}

// End closes the session of a hook, because its host is about to exit or its app has unloaded the
// conversation.
func (r *Registry) End(ctx context.Context, in *app.Inbox, h *Hook) error {
	if h.Host.ModeOf(h.Getenv) == host.Headless && !h.Input.Switches() {
		r.Records.EndScript(r.observeSession(h))
	}
	s := r.Records.ByConversation(h.Host.Name, h.Input.Session)
	if s == nil || s.Conversation != h.Input.Session || !r.ownsConversation(h, s) || h.Input.Switches() {
		return nil
	}
	// Codex also ends a conversation that a terminal has left with /clear, and gives no reason. So
	// the session of a terminal is closed only when its process ends (SES-8).
	if h.Host.Sessions.Detached && (!s.App || process.OfHost(h.Host, h.hostPID()).ID != s.Process) {
		return nil
	}
	if s.Polled() { // a push that the poller has not found yet must be watched too (WATCH-14)
		search, cancel := git.HalfTime(ctx)
		defer cancel()
		_ = pushes.NewFinder(r.Reconciler).FindPushes(search, in, s) // the session is closed in any case
	}
	return r.Update(ctx, in, s, func(_ context.Context, _ *rules.SessionSet, s *Record) error {
		s.Ended = true
		return nil
	})
}
