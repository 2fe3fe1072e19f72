package session

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/internal/agent"
)

// Codex runs all conversations and their hooks in one server. It does not tell which terminal
// shows which conversation, and runs no hook when the user leaves one. This file finds out
// from what the system knows: where each terminal works, when it started, and when somebody
// last typed into it (SES-7, WAKE-7).

// terminal is a process that shows a conversation to its user.
type terminal struct {
	process
	files    []string  // the names of its open files; without the server, it has the locks of its conversations
	typed    time.Time // zero if it is unknown
	worktree string    // of its session; empty before its first prompt
	notified string    // the conversation that its waiter has found on the screen since
	shows    string    // the conversation of its last hook; empty before its first prompt
}

const (
	typedSlack = 9 * time.Second  // Linux notes a terminal's input once in 8 seconds
	unloadTime = 70 * time.Second // Codex unloads a conversation a minute after its user has left it
)

func (r *Registry) terminals(host agent.Host) (all []terminal) {
	running := slices.DeleteFunc(processes(), func(p process) bool { return !p.interactive(host) })
	for _, p := range running {
		if slices.ContainsFunc(running, func(child process) bool { return child.parent == p.id && child.terminal == p.terminal }) {
			continue // it is only a launcher, such as that of npm
		}
		t := terminal{process: p, files: openFiles(p.id), typed: lastRead(p.terminal)}
		if s := r.byKey(p.key(host, "")); s != nil && s.birth == birth(p.id) {
			t.shows, t.notified, t.worktree = s.conversation, s.notified, s.folder
		}
		all = append(all, t)
	}
	return all
}

// terminalOf returns the terminal that shows the conversation of a hook. If there is none, as
// in an editor, it returns the server.
func (r *Registry) terminalOf(h *Hook, server process) process {
	opened, ok := h.Host.Sessions.Loaded(h.Input.Transcript)[h.Input.Session]
	if !ok {
		opened = time.Now()
	}
	if t, ok := showing(r.terminals(h.Host), h.Input.Session, resolve(h.Input.Folder), h.Input.Source == "clear", opened); ok {
		return t.process
	}
	return server
}

// showing picks the terminal in which a conversation was opened.
func showing(all []terminal, id, folder string, cleared bool, opened time.Time) (terminal, bool) {
	all = slices.DeleteFunc(slices.Clone(all), func(t terminal) bool { return !t.mayWork(folder) || t.has([]string{"--no-daemon"}) })
	for _, likely := range []func(terminal) bool{
		func(t terminal) bool { return t.shows == id || t.notified == id },
		func(t terminal) bool { return t.started.Before(opened) },
		func(t terminal) bool { return t.folder == folder },
		func(t terminal) bool { return t.mayOpen(opened) },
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
			return a.started.Compare(b.started)
		}
		return cmp.Or(a.typed.Compare(b.typed), a.started.Compare(b.started))
	}), true
}

// mayWork reports whether a terminal may show a conversation of a folder, which may be unknown.
func (t terminal) mayWork(folder string) bool {
	if folder == "" || t.folder == resolve(folder) || t.worktree == Worktree(folder) {
		return true
	}
	return t.worktree == "" && (t.folder == "" || t.has([]string{"-C", "--cd", "--worktree", "resume", "fork", "agents"}))
}

// mayOpen reports whether the user of a terminal may have opened a conversation at a time.
func (t terminal) mayOpen(at time.Time) bool {
	return t.started.Before(at) && (t.typed.IsZero() || t.typed.After(at.Add(-typedSlack)))
}

// onScreen returns the conversation that a session shows now, or "" if that is not known yet.
func (r *Registry) onScreen(ctx context.Context, host agent.Host, s *Record) string {
	fresh := host.Sessions.Loaded(s.trace)
	_, loaded := fresh[s.conversation]
	maps.DeleteFunc(fresh, func(id string, opened time.Time) bool { return !r.seen(s.host, id).Before(opened) })
	if len(fresh) == 0 {
		return s.conversation
	}
	folders := map[string]string{}
	folderOf := func(id string) string {
		if _, asked := folders[id]; !asked {
			folders[id] = host.Sessions.FolderOf(ctx, id)
		}
		return folders[id]
	}
	return screen{r.terminals(host), fresh, folderOf, time.Now()}.of(s, loaded)
}

// screen has the terminals, and the conversations in which no hook has run since they were opened.
type screen struct {
	terminals []terminal
	fresh     map[string]time.Time
	folderOf  func(id string) string
	now       time.Time
}

// of is onScreen. loaded says whether the host still runs the session's last known conversation.
func (c screen) of(s *Record, loaded bool) string {
	ids := slices.SortedFunc(maps.Keys(c.fresh), func(a, b string) int { return c.fresh[a].Compare(c.fresh[b]) })
	for _, id := range slices.Backward(ids) {
		opened := c.fresh[id]
		own := func(t terminal) bool { return t.id == s.process && t.mayOpen(opened) }
		stayed := opened.UnixMicro() < s.shown || loaded && c.now.Sub(opened) > unloadTime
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
		suspects := slices.DeleteFunc(slices.Clone(c.terminals), func(t terminal) bool { return !t.mayOpen(opened) || !t.mayWork(folder) })
		switch {
		case !slices.ContainsFunc(suspects, own), slices.Contains(c.firsts(ids), id):
		case len(suspects) == 1 || !loaded:
			return id
		default:
			return ""
		}
	}
	return s.conversation
}

// firsts returns the conversations that terminals began with. ids are ordered by time.
func (c screen) firsts(ids []string) (firsts []string) {
	for _, t := range c.terminals {
		if i := slices.IndexFunc(ids, func(id string) bool {
			return t.shows == "" && c.fresh[id].After(t.started) && !slices.Contains(firsts, id) && t.mayWork(c.folderOf(id))
		}); i >= 0 {
			firsts = append(firsts, ids[i])
		}
	}
	return firsts
}
