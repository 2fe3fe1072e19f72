// Package session decides who gets which mail: the name of a session, the branches whose news
// it gets, whether mail wakes it, and when it is closed or forgotten. Like the packages below
// domain, it reads no file, process or clock.
//
// [Desk.Enter] admits a conversation, [Desk.Reconcile] derives the bindings from the records,
// and [Check] says why mail does not wake a session.
package session

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Session is the record of a session: a process of a host that shows one conversation at a
// time, or one conversation of an app.
type Session struct {
	Name       string // under which it reads mail; empty if it gets none
	Key        string // identifies it while it is open; empty if the host tells too little to record it
	Host       string
	Role       string // that it shares with others besides its own name; empty if Name is a role
	Folder     string // the root of its worktree
	NamedAfter string // the folder that gave it its name; empty for Folder
	Mount      string // the mount point that Folder was on; empty if that is unknown
	Machine    string // the host name of the machine that has Folder; empty if that is unknown
	Branch     string // on which it was closed
	Began      int64  // Unix second, by the inbox's clock; 0 if it is unknown

	Headless bool // nobody attends it
	Script   bool // a program runs it, and may end after the first prompt
	App      bool // it is one of the conversations in an app's server
	Remote   bool // its database is on a server
	Roles    Roles

	Process      int
	StartTime    string // its start time, to detect a reused id
	PIDNamespace string // the namespace in which the id of the process is valid

	Conversation string
	Notified     string // another conversation that its waiter has found on the screen
	Trace        string // the file in which the host tells its state
	Transcript   string
	Greeted      bool // the conversation has been told its name
	Replay       bool // mail of the conversation before is still to be repeated
	WakingOff    bool // init has turned waking off since it began

	Recipes []string // whose news it gets
	Checkout
	Pushes                 Pushes
	HasPushes, HasPushNews bool     // what an idle hook must know of Pushes, which it does not read
	BranchSubscriptions    []string // the names of the routes that it is bound to
	AwaitPollUntil         int64    // Unix second until which the poller's news waits for its next round; else 0

	WorkedAt int64 // Unix microseconds of its last hook in a turn; 0 for none
	ShownAt  int64 // Unix microseconds at which its conversation was last known to be on the screen
	DialogAt int64 // Unix microseconds at which a hook last announced a dialog; 0 for never
	FailedAt int64 // Unix microseconds of its last failed turn that the history has; 0 for none
	Working  bool  // its last hook did not end the turn

	// These are not stored.
	Ended  bool // it is to be closed
	Moved  bool // its worktree may be on another branch than Upstream
	Rebind bool // the inbox may lack its bindings

	HasCommandLine bool // its file has one that an earlier release has stored, and saving the record removes that
}

// Checkout says which branch a worktree is on.
type Checkout struct {
	Upstream    Upstream // zero if it is on none
	GitFiles    []string // the files that decide that
	Fingerprint string   // their state when git was asked
	GitError    string   // why that failed
	RetryAt     int64    // Unix second at which to ask git again, after it has failed; else 0
}

// Roles says with which role a session was started, if its hooks cannot see that. Codex runs
// them in a shared server, which has the environment of whichever session started it (SES-7).
type Roles struct {
	Terminal string // TUNDISH_AS of the session's terminal
	Server   string // TUNDISH_AS of the server, which stands for Terminal
}

// Upstream is a branch on a server.
type Upstream struct {
	Host   string // as in the remote's address, such as github.com; without the port
	Repo   string // such as me/app
	Branch string
}

// Same reports whether two branches have the same news. The name of a repository has no case.
func (u Upstream) Same(other Upstream) bool {
	return u.Branch == other.Branch && strings.EqualFold(u.Repo, other.Repo)
}

// HasOwnName reports whether the session has a name of its own (SES-4).
func (s *Session) HasOwnName() bool { return s.Role != "" }

// EndedByHook reports whether a hook has ended the session's last turn, which therefore has not failed.
// A new conversation may begin with a turn that no hook has seen.
func (s *Session) EndedByHook() bool { return !s.Working && s.Key != "" && s.WorkedAt >= s.ShownAt }

// SharedRoles returns the other subscribers whose mail the session reads.
func (s *Session) SharedRoles() []string { return strings.Fields(s.Role) }

// FitsRole reports whether the session has the name that it would get with a role, or without one.
func (s *Session) FitsRole(role string) bool { return role == s.Name || role == "" && s.HasOwnName() }

// SameProcess reports whether two records are of one run of a host.
func (s *Session) SameProcess(other *Session) bool {
	return s.Process == other.Process && s.StartTime == other.StartTime && s.PIDNamespace == other.PIDNamespace
}

// Branches returns the branch that is checked out, and then those that the session has pushed.
func (s *Session) Branches() (all []Upstream) {
	if s.Upstream.Repo != "" {
		all = append(all, s.Upstream)
	}
	for _, p := range s.Pushes.Branches {
		if !p.Same(s.Upstream) {
			all = append(all, p.Upstream)
		}
	}
	return all
}

// Polled reports whether the session gets news from tundish watch.
func (s *Session) Polled() bool {
	return slices.Contains(s.Recipes, inbox.WatchQueue) && (s.Upstream.Repo != "" || s.HasPushes)
}

// BranchRecipes returns those of a hook's recipes whose news the session gets by branch. A role gets
// webhooks through its own subscriptions.
func (s *Session) BranchRecipes(recipes []string) []string {
	switch {
	case s.HasOwnName():
		return recipes
	case s.Key != "" && !s.Headless && slices.Contains(recipes, inbox.WatchQueue):
		return []string{inbox.WatchQueue}
	}
	return nil
}

// LikeliestCaller picks a command's session among those with its host's process id, which containers
// repeat. A sandbox has a namespace of its own, so there the conversation decides (SES-5).
func LikeliestCaller(sessions []*Session, namespace, conversation string) *Session {
	for _, fits := range []func(*Session) bool{
		func(s *Session) bool { return s.PIDNamespace == namespace },
		func(s *Session) bool { return s.Conversation == conversation },
		func(*Session) bool { return len(sessions) == 1 },
	} {
		if i := slices.IndexFunc(sessions, fits); i >= 0 {
			return sessions[i]
		}
	}
	return nil
}

// Inherits reports whether an item is a message to the session's name from before it began, and so
// may be meant for an earlier session (SES-12).
func (s *Session) Inherits(item inbox.Item) bool {
	return s.HasOwnName() && item.CreatedAt < s.Began && inbox.MailboxOwner(item.Queue) == s.Name
}
