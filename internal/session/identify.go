package session

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
)

// Hook is one call of tundish by a host's hook or plugin.
type Hook struct {
	Host    agent.Host
	Input   agent.Input
	Getenv  func(name string) string
	As      string   // the role in the hook's line
	Auto    bool     // a session without a role gets a name of its own
	Recipes []string // whose news goes to the session on its branch
	Process int      // of the host; 0 if the caller does not know it
	// Poll returns the command that runs the poller. If it is nil, the hook starts none.
	Poll func() []string
	// Inbox calls do with the inbox. Identify needs it only for a new session.
	Inbox func(ctx context.Context, do func(*app.Inbox) error) error

	start start // of its session, once Identify has found that
}

// LeadBytes returns the size of the longest first line of the hook's text.
func (h *Hook) LeadBytes() int {
	return agent.LeadBytes(cmp.Or(h.role(), strings.Repeat("x", inbox.MaxMailboxOwnerBytes)))
}

// process returns the id of the host's process if the host tells it, or else 0.
func (h *Hook) process() int {
	told, _ := strconv.Atoi(h.Getenv(h.Host.Sessions.Process))
	return cmp.Or(h.Process, told)
}

func (h *Hook) folder() string {
	folder := cmp.Or(h.Getenv(h.Host.Sessions.Folder), h.Input.Folder)
	if folder == "" {
		folder, _ = os.Getwd() // without it the session is in no worktree
	}
	return Worktree(folder)
}

// begins reports whether the event shows that its conversation is on the screen.
func (h *Hook) begins() bool { return h.Input.Typed || h.Input.Event == h.Host.Sessions.Start }

// fits reports whether a record has the name that the hook would give its session.
func (h *Hook) fits(s *Record) bool {
	role := h.role()
	return role == s.Name || role == "" && s.named()
}

// Identify returns the session of a hook, and records it if it is new. A session that gets
// no mail has no name (SES-4, SES-6, SES-7).
func (r *Registry) Identify(ctx context.Context, h *Hook) (*Record, error) {
	id := h.Input.Session
	if role := h.role(); role != "" && id == "" && h.process() == 0 {
		return &Record{Name: role, host: h.Host.Name}, nil
	}
	known := r.byID(h.Host.Name, id)
	if known != nil {
		h.start = known.start
	}
	if known != nil && known.conversation == id && h.fits(known) && r.continues(h, known) {
		return known, nil
	}
	if (known == nil || known.conversation != id) && r.abandoned(h) {
		return &Record{}, nil
	}
	s := r.describe(h)
	if h.Nameless() || s.headless && (h.role() == "" || r.inherited(h, s)) {
		return &Record{}, nil
	}
	return r.record(ctx, h, s)
}

// abandoned reports whether a hook's conversation runs on although its session has left it.
func (r *Registry) abandoned(h *Hook) bool {
	return h.Host.Sessions.Loaded != nil && !h.begins() && !r.seen(h.Host.Name, h.Input.Session).IsZero() &&
		hostProcess(h.Host, h.process()).is(h.Host)
}

// record gives a session that describe has returned its name and its file.
func (r *Registry) record(ctx context.Context, h *Hook, s *Record) (*Record, error) {
	role := h.role()
	if known := r.byKey(s.key); known != nil && s.conversation == "" && h.fits(known) && known.birth == s.birth {
		return known, nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err := h.Inbox(ctx, func(in *app.Inbox) error {
		if role == "" { // connect to a server before the lock, for which other new sessions wait
			if _, err := in.Now(ctx); err != nil {
				return err
			}
		}
		return r.change(ctx, func(ctx context.Context) error { return r.enter(ctx, in, h, s) })
	})
	if err != nil && role != "" { // a role gets its mail all the same
		s.Name, s.key, err = role, "", nil
	}
	return s, err
}

// continues reports whether a conversation is still in the session that has shown it. It may
// have been resumed in another process.
func (r *Registry) continues(h *Hook, s *Record) bool {
	if told := h.process(); told != 0 {
		return told == s.process
	}
	return !h.begins() || r.alive(s)
}

// describe returns a record without a name for the session of a hook.
func (r *Registry) describe(h *Hook) *Record {
	s := &Record{host: h.Host.Name, folder: h.folder(), space: namespace(), conversation: h.Input.Session}
	p := hostProcess(h.Host, h.process())
	s.headless = h.Host.ModeOf(h.Getenv) == agent.Headless || p.batch(h.Host) || h.Input.Unattended()
	if p.serves(h.Host) && h.Host.Sessions.Loaded != nil && !s.headless {
		server := p
		p = r.terminalOf(h, server)
		h.start = startOf(p, server)
	} else if h.Process == 0 { // a detached waiter still has the server's environment
		h.start = start{}
	}
	s.start, s.remote = h.start, r.server
	s.process, s.birth, s.key = p.id, birth(p.id), p.key(h.Host, s.folder)
	if s.headless || h.Host.Sessions.Loaded != nil && !p.is(h.Host) {
		s.key += "-" + hash(s.conversation)
	}
	if trace := h.Host.Sessions.Trace; trace != nil {
		s.trace = trace(agent.Place{Home: r.home, Getenv: h.Getenv}, p.id, h.Input)
	}
	return s
}

// inherited reports whether a run has its role only because an agent of that name started it.
func (r *Registry) inherited(h *Hook, s *Record) bool {
	if agent.Inherits(h.role(), s.process, h.Getenv) {
		return true
	}
	return slices.ContainsFunc(agent.Enclosing(h.Getenv), func(host agent.Host) bool {
		parent := r.calling(host, Call{Getenv: h.Getenv})
		return parent != nil && parent.process != s.process && (parent.Name == h.role() || parent.start.stray == h.role()) && r.alive(parent)
	})
}

// enter records a session, or the new conversation of a known one.
func (r *Registry) enter(ctx context.Context, in *app.Inbox, h *Hook, s *Record) error {
	known := r.byKey(s.key)
	same := known != nil && known.birth == s.birth
	if same && !h.fits(known) && h.role() != "" { // one more hook, for another subscriber
		s.Name, s.key = h.role(), ""
		return nil
	}
	if same && h.fits(known) {
		if s.conversation != "" && s.conversation != known.conversation && !h.Input.Subagent {
			known.conversation, known.notified, known.trace, known.greeted = s.conversation, "", s.trace, false
			known.replay = r.keepUnseen(h.Host, known)
		}
		known.start = s.start
		*s = *known
	} else if err := r.open(ctx, in, h, s, known); err != nil {
		return err
	}
	s.shown = time.Now().UnixMicro()
	r.link(s)
	return r.save(s)
}

// open gives a new session its name. It closes the one that had its key before, if any.
func (r *Registry) open(ctx context.Context, in *app.Inbox, h *Hook, s, before *Record) error {
	if before != nil {
		if err := r.close(ctx, in, before); err != nil {
			return err
		}
	}
	open, err := r.closeEnded(ctx, in)
	if s.Name = h.role(); err != nil || s.Name != "" {
		return err
	}
	stem, err := r.reserve(ctx, in, s.folder)
	if err != nil {
		return err
	}
	open = append(open, r.siblings(s)...)
	s.role = cmp.Or(h.As, h.Host.Name)
	s.Name = inbox.SessionName(stem, cmp.Or(h.Host.Sessions.Short, h.Host.Name), func(name string) bool {
		return slices.ContainsFunc(open, func(other *Record) bool { return other.Name == name })
	})
	if s.recipes = h.Recipes; len(s.recipes) > 0 {
		return nil // route opens it next
	}
	if last := readRecord(r.path(closedFolder, hash(s.Name))); last != nil {
		s.recipes = last.recipes // for a waiter that starts long before the first hook
	}
	return in.OpenSession(ctx, s.Name, nil)
}

// siblings returns this user's other sessions that may use the same server by another address,
// and so have another registry.
func (r *Registry) siblings(s *Record) (all []*Record) {
	if !r.server {
		return nil
	}
	root := filepath.Dir(r.folder)
	entries, _ := os.ReadDir(root) // change has made it
	for _, entry := range entries {
		other := Registry{folder: filepath.Join(root, entry.Name())}
		all = append(all, other.living()...)
	}
	return slices.DeleteFunc(all, func(other *Record) bool { return !other.remote || other.key == s.key })
}

func (r *Registry) reserve(ctx context.Context, in *app.Inbox, folder string) (stem string, err error) {
	user, err := r.user()
	if err != nil {
		return "", err
	}
	return in.ReserveFolder(ctx, filepath.Base(folder), user+folder)
}
