// Package screen finds out what a session shows its user: whether it is busy or at a dialog
// (activity.go), and which terminal of Codex shows which conversation (terminal.go).
//
// Codex runs all conversations and their hooks in one server. It does not report which terminal
// shows which conversation, and runs no hook when the user leaves one. So this package infers that
// from each terminal's folder, start time and last input (SES-7, WAKE-7).
package screen

import (
	"cmp"
	"context"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// terminal is a process that shows a conversation to its user.
type terminal struct {
	process.Process
	files     []string  // the names of its open files; without the server, these include its conversations' locks
	lastInput time.Time // zero if it is unknown
	worktree  string    // the worktree of its session; empty before its first prompt
	notified  string    // the conversation that its waiter has found on the screen since the last hook
	shows     string    // the conversation of its last hook; empty before its first prompt
}

const (
	typedSlack = 9 * time.Second  // Linux updates a terminal's access time only once in 8 seconds
	unloadTime = 70 * time.Second // Codex unloads a conversation that its user has left, after a minute without a turn
)

// terminals returns this user's interactive processes of a host.
func terminals(store *records.Store, agentHost host.Host) (all []terminal) {
	running := slices.DeleteFunc(process.All(), func(p process.Process) bool { return !p.IsInteractive(agentHost) })
	for _, p := range running {
		if slices.ContainsFunc(running, func(child process.Process) bool { return child.Parent == p.ID && child.Terminal == p.Terminal }) {
			continue // it is only a launcher, such as that of npm
		}
		t := terminal{Process: p, files: process.OpenFiles(p.ID), lastInput: process.LastInput(p.Terminal)}
		if s := store.ByProcess(records.Key(agentHost.Name, p.ID), process.PIDNamespace()); s != nil && s.StartTime == process.StartTime(p.ID) {
			t.shows, t.notified, t.worktree = s.Conversation, s.Notified, s.Folder
		}
		all = append(all, t)
	}
	return all
}

// Terminal returns the terminal that shows the conversation of a hook in the shared server. ok is
// false if no terminal fits, which means that an app shows the conversation.
func Terminal(store *records.Store, agentHost host.Host, in host.Input) (_ process.Process, ok bool) {
	all, loaded := terminals(store, agentHost), agentHost.Sessions.Loaded(in.Transcript)
	opened, openedByTerminal := loaded[in.Conversation]
	if !openedByTerminal {
		opened = time.Now()
	}
	if !openedByTerminal && len(loaded) > 0 { // an app has begun it; a terminal can only have resumed it, with a prompt
		all = slices.DeleteFunc(all, func(t terminal) bool { return in.Source == "startup" || !t.mayHaveOpened(opened) })
	}
	t, ok := likeliestTerminal(all, in.Conversation, git.Resolve(in.Folder), in.Source == "clear", opened)
	return t.Process, ok
}

// likeliestTerminal picks the terminal in which the conversation id was most likely opened. It
// narrows the terminals down by several criteria in order, and skips any criterion that no terminal
// meets. It reports false if no terminal can be showing a conversation in folder.
func likeliestTerminal(all []terminal, id, folder string, cleared bool, opened time.Time) (terminal, bool) {
	all = slices.DeleteFunc(slices.Clone(all), func(t terminal) bool { return !t.mayShowFolder(folder) || t.HasArg([]string{"--no-daemon"}) })
	for _, likely := range []func(terminal) bool{
		func(t terminal) bool { return t.shows == id || t.notified == id },
		func(t terminal) bool { return t.Started.Before(opened) },
		func(t terminal) bool { return t.Folder == folder },
		func(t terminal) bool { return t.mayHaveOpened(opened) },
		func(t terminal) bool { return (t.shows != "") == cleared },
	} {
		if slices.ContainsFunc(all, likely) {
			all = slices.DeleteFunc(all, func(t terminal) bool { return !likely(t) })
		}
	}

	if len(all) == 0 {
		return terminal{}, false
	}
	return slices.MaxFunc(all, func(a, b terminal) int {
		if a.shows == "" && b.shows == "" { // each has opened a conversation when it started
			return a.Started.Compare(b.Started)
		}
		return cmp.Or(a.lastInput.Compare(b.lastInput), a.Started.Compare(b.Started))
	}), true
}

// mayShowFolder reports whether a terminal may be showing a conversation that runs in folder.
// folder is "" if it is unknown, and the result is then true.
func (t terminal) mayShowFolder(folder string) bool {
	if folder == "" || t.Folder == git.Resolve(folder) || t.worktree == git.Worktree(folder) {
		return true
	}
	return t.worktree == "" && (t.Folder == "" || t.HasArg([]string{"-C", "--cd", "--worktree", "resume", "fork", "agents"}))
}

// mayHaveOpened reports whether the user of a terminal may have opened a conversation at a time.
func (t terminal) mayHaveOpened(at time.Time) bool {
	return t.Started.Before(at) && (t.lastInput.IsZero() || t.lastInput.After(at.Add(-typedSlack)))
}

// Showing returns the conversation that a session shows now, or "" if that is not known yet.
func Showing(ctx context.Context, lookup searchpath.Lookup, store *records.Store, agentHost host.Host, s *session.Session) string {
	if s.App {
		return s.Conversation
	}
	if opening := agentHost.Sessions.Opening; opening != nil && opening(s.Trace) {
		return ""
	}

	unseen := agentHost.Sessions.Loaded(s.Trace)
	_, loaded := unseen[s.Conversation]
	maps.DeleteFunc(unseen, func(id string, opened time.Time) bool {
		hasRunHook, isSideThread := !store.LinkedAt(s.Host, id).Before(opened), agentHost.Sessions.IsSideThread
		return hasRunHook || isSideThread != nil && isSideThread(s.Trace, id, opened)
	})
	if len(unseen) == 0 {
		return s.Conversation
	}

	folders := map[string]string{}
	folderOf := func(id string) string {
		if _, asked := folders[id]; !asked {
			folders[id] = agentHost.Sessions.FolderOf(ctx, lookup, id)
		}
		return folders[id]
	}

	seen := screen{terminals: terminals(store, agentHost), unseen: unseen, folderOf: folderOf, now: time.Now()}
	if trace, err := os.Stat(s.Trace); err == nil {
		seen.lastTurn = trace.ModTime()
	}
	return seen.conversationOf(s, loaded)
}

// screen holds what Showing has observed. unseen has the opening time of each conversation in which
// no hook has run yet.
type screen struct {
	terminals []terminal
	unseen    map[string]time.Time
	folderOf  func(id string) string
	now       time.Time
	lastTurn  time.Time // when the session's last known conversation last did anything
}

// wouldBeUnloaded reports whether the host would have unloaded the session's conversation by now, had the
// user left it at a time. A turn can still begin there, for a notice that was on its way.
func (c screen) wouldBeUnloaded(left time.Time) bool {
	if c.lastTurn.After(left) && c.lastTurn.Sub(left) < unloadTime {
		left = c.lastTurn
	}
	return c.now.Sub(left) > unloadTime
}

// conversationOf returns the conversation that a session shows, or "" if that is ambiguous. loaded
// says whether the host still runs the session's last known conversation.
func (c screen) conversationOf(s *session.Session, loaded bool) string {
	ids := slices.SortedFunc(maps.Keys(c.unseen), func(a, b string) int { return c.unseen[a].Compare(c.unseen[b]) })
	for _, id := range slices.Backward(ids) {
		opened := c.unseen[id]
		own := func(t terminal) bool { return t.ID == s.Process && t.mayHaveOpened(opened) }
		stayed := opened.UnixMicro() < s.ShownAt || loaded && c.wouldBeUnloaded(opened)
		if stayed || !slices.ContainsFunc(c.terminals, own) {
			continue
		}

		if i := slices.IndexFunc(c.terminals, func(t terminal) bool { return slices.Contains(t.files, id+".lock") }); i >= 0 {
			if own(c.terminals[i]) {
				return id
			}
			continue
		}

		folder := c.folderOf(id)
		suspects := slices.DeleteFunc(slices.Clone(c.terminals), func(t terminal) bool { return !t.mayHaveOpened(opened) || !t.mayShowFolder(folder) })
		switch {
		case !slices.ContainsFunc(suspects, own), slices.Contains(c.initialConversations(ids), id): // another terminal has opened it
		case len(suspects) == 1 || !loaded:
			return id
		default:
			return ""
		}
	}
	return s.Conversation
}

// initialConversations returns the conversations that terminals opened when they started. ids must
// be ordered by time.
func (c screen) initialConversations(ids []string) (firsts []string) {
	for _, t := range c.terminals {
		if t.shows != "" {
			continue
		}
		mayBeFirst := func(id string) bool {
			return c.unseen[id].After(t.Started) && !slices.Contains(firsts, id) && t.mayShowFolder(c.folderOf(id))
		}
		if i := slices.IndexFunc(ids, mayBeFirst); i >= 0 {
			firsts = append(firsts, ids[i])
		}
	}
	return firsts
}
