package session

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// Hook is one call of tundish by a host's hook or plugin.
type Hook struct {
	Host    host.Host
	Input   host.Input
	Getenv  func(name string) string
	As      string   // the role given on the hook's command line
	Auto    bool     // a session without a role gets an automatic name
	Recipes []string // the recipes, such as "watch", whose news about its branches the session gets
	Process int      // the id of the host's process; 0 if the caller does not know it
	Launch  Launch
	// Inbox opens the inbox if necessary, and calls do with it. Identify uses it only to register a
	// session.
	Inbox func(ctx context.Context, do func(*app.Internal) error) error
	Waits WaitsFunc // nil if no wait is to keep a job

	NotifiedName string // the setting notify.as

	roles  rules.Roles      // the roles of the hook's session; set by Identify
	thread *host.ThreadKind // see threadKind
}

// ForTurns describes the hook for [Registry.Turns], as one that ends no turn.
func (h *Hook) ForTurns() turns.Hook {
	return turns.Hook{Host: h.Host, Input: &h.Input, Getenv: h.Getenv}
}

// LeadBytes returns the size of the longest first line of the hook's text.
func (h *Hook) LeadBytes() int {
	return host.LeadBytes(cmp.Or(h.role(), strings.Repeat("x", inbox.MaxMailboxOwnerBytes)))
}

// hostPID returns the id of the host's process, or 0 if the host does not provide it.
func (h *Hook) hostPID() int {
	fromEnvironment, _ := strconv.Atoi(h.Getenv(h.Host.Sessions.ProcessVariable))
	return cmp.Or(h.Process, fromEnvironment)
}

// folder returns the root of the worktree in which the session was started.
func (h *Hook) folder() string { return git.Worktree(h.StartFolder()) }

// StartFolder returns the folder in which the session was started.
func (h *Hook) StartFolder() string {
	folder := cmp.Or(h.Getenv(h.Host.Sessions.FolderVariable), h.Input.Folder)
	if folder == "" {
		folder, _ = os.Getwd() // without it the session is in no worktree
	}
	return folder
}

// provesOnScreen reports whether the event proves that its conversation is on the screen: it is a
// typed prompt or the start of a session.
func (h *Hook) provesOnScreen() bool {
	return h.Input.Typed || h.Input.Event == h.Host.Sessions.StartEvent
}

// threadKind returns the kind of the hook's thread. Only the first call reads the transcript.
func (h *Hook) threadKind() host.ThreadKind {
	if h.thread == nil {
		h.thread = new(host.ThreadKindOf(h.Input.Transcript))
	}
	return *h.thread
}

// rolesOf reads the roles from the environments of a terminal and its server. It returns the zero
// value if the system does not expose them.
func rolesOf(terminal, server process.Process) rules.Roles {
	given, known := terminal.Role()
	if inherited, ok := server.Role(); ok && known {
		return rules.Roles{Terminal: given, Server: inherited}
	}
	return rules.Roles{}
}

// role returns the role of the hook's session, or "" if the session should get an automatic name.
// All sessions of a user run the same hook command, so a role in the environment takes precedence
// over the role on the command line (NAME-2).
func (h *Hook) role() string {
	name := h.Getenv(host.NameVariable)
	if name == h.roles.Server {
		name = h.roles.Terminal
	}
	if name != "" || h.Auto {
		return name
	}
	return h.As
}

// Nameless reports whether the hook has no valid role and may not make an automatic name either.
// Such a hook reads no mail.
func (h *Hook) Nameless() bool {
	role := h.role()
	return (role != "" || !h.Auto) && inbox.CheckSubscriber(role) != nil
}

// readsSubscription reports whether a subscription applies to the branches and the worktree of a
// session. others, which may be nil, returns further worktrees that count as the session's
// (SES-10).
func readsSubscription(s *Record, sub inbox.Subscription, others func() []string) bool {
	if sub.IsRoute() {
		return slices.Contains(s.BranchSubscriptions, sub.Name)
	}
	worktree := recipes.WorktreeOf(sub.Rules.Filter)
	isThere := func(folder string) bool { return home.SameFolder(folder, worktree) }
	if worktree == "" || isThere(s.Folder) {
		return true
	}
	return others != nil && slices.ContainsFunc(others(), isThere)
}

// worktrees returns the worktree of the hook's session, and the one in which the agent is now.
func (h *Hook) worktrees() []string {
	if h.Input.Folder == "" {
		return []string{h.folder()}
	}
	return []string{h.folder(), git.Worktree(h.Input.Folder)}
}
