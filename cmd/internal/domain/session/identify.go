package session

import "time"

// The functions in this file decide whether a hook can use the session record that it has found.
// Every hook calls them, so they avoid system calls. Where the decision depends on one, the result
// tells the caller what to check, as OwnedIfAlive does. Usually no check is needed (SES-17).

// HookOrigin is what a hook knows about its origin without inspecting any process.
type HookOrigin struct {
	HostPID  int  // the id of the host's process; 0 if the host does not provide it
	HasEvent bool // the hook's input names an event
	OnScreen bool // the event is a typed prompt or the start of a session
}

// Ownership says whether a conversation still runs in the session whose record last named it.
type Ownership int

// The values of Ownership.
const (
	NotOwned         Ownership = iota // the conversation was resumed in another process
	Owned                             // it is still in the session
	OwnedIfAlive                      // like Owned, if the session's host process still runs
	OwnedIfAliveHere                  // like Owned, if that process still runs in this PID namespace
)

// OwnershipFor decides whether a hook's conversation still runs in s, the session whose record last
// named that conversation.
func (s *Session) OwnershipFor(origin HookOrigin) Ownership {
	switch {
	case origin.HostPID == 0 && origin.OnScreen:
		return OwnedIfAlive
	case origin.HostPID == 0:
		return Owned
	case origin.HostPID != s.Process:
		return NotOwned
	case origin.HasEvent && !origin.OnScreen: // a conversation cannot move to another process during a turn
		return Owned
	}
	return OwnedIfAliveHere // a restarted container may have reused the id
}

// Freshness says whether a hook can use a record unchanged.
type Freshness int

// The values of Freshness.
const (
	Stale          Freshness = iota // the session must be registered again
	Fresh                           // the record can be used
	FreshIfRenewed                  // like Fresh, if the session's lock file can be renewed
)

// FreshnessFor decides whether a hook with the given role can use s unchanged. A session with an
// automatic name must renew its lock file once a minute. If that file is gone, a session in another
// container has taken the name (SES-18).
func (s *Session) FreshnessFor(role string, userTyped bool, now time.Time) Freshness {
	promptedScript := s.Script && userTyped // a second prompt makes a script attended
	if !s.FitsRole(role) || promptedScript {
		return Stale
	}
	workedThisMinute := now.Unix()/60 == time.UnixMicro(s.WorkedAt).Unix()/60
	if workedThisMinute || !s.HasOwnName() {
		return Fresh
	}
	return FreshIfRenewed
}

// AdoptProcess copies the key and the identity of the host process from owner, the stored record of
// the session that runs the conversation. That record is more reliable than guessing again which
// terminal shows the conversation.
func (s *Session) AdoptProcess(owner *Session) {
	s.Key, s.App = owner.Key, owner.App
	s.Process, s.StartTime, s.PIDNamespace = owner.Process, owner.StartTime, owner.PIDNamespace
}
