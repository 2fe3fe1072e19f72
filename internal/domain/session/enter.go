package session

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Arrival is a conversation whose hook has found no record that fits.
type Arrival struct {
	Session // as observed; its Name is its role, if it was given one

	Stem, Short string   // of an automatic name, as in app and claude
	Subagent    bool     // the hook runs in a subagent, whose conversation is not on the screen
	Last        *Session // the record with which the conversation was closed or left; nil for none
	Now         int64    // Unix microseconds
}

// InProcessOf returns the open session that runs in the process of an arrival, or nil.
func (d *SessionSet) InProcessOf(a *Arrival) *Session {
	i := slices.IndexFunc(d.Open, func(s *Session) bool { return !s.Ended && s.Key == a.Key && s.SameProcess(&a.Session) })
	if i < 0 {
		return nil
	}
	return d.Open[i]
}

// NeedsName reports whether Enter may need the Stem of an arrival that has no role.
func (d *SessionSet) NeedsName(a *Arrival) bool {
	s := d.InProcessOf(a)
	return s == nil || !s.HasOwnName() || d.OpenElsewhere(s.Name)
}

// ClassifyScript decides if a script counts as attended. Its host takes 30 seconds to exit while a
// waiter runs, and a hook cannot know if a second prompt will come. So it is attended from that prompt
// on. Before, it gets mail only if it resumes a conversation that has a name (SES-6).
func (s *Session) ClassifyScript(known, last *Session, secondPrompt bool) {
	s.Script = !secondPrompt && (known == nil || known.Script)
	s.Headless = s.Script && (last == nil || !last.HasOwnName()) && (known == nil || known.Headless)
}

// Enter returns the session of an arrival: that of its process, or a new one. A session keeps
// its name in a new conversation. A resumed conversation gets its last name, if that is free
// (SES-4).
func (d *SessionSet) Enter(a Arrival) *Session {
	if i := slices.IndexFunc(d.Open, func(s *Session) bool { return s.Ended && a.resumes(s) }); i >= 0 {
		a.Last = d.Open[i] // its host was killed
	}
	s := d.InProcessOf(&a)
	switch {
	case s == nil:
	case !s.FitsRole(a.Name) && a.Name != "": // one more hook, for another subscriber
		return &Session{Name: a.Name, Host: a.Host, Folder: a.Folder, Process: a.Process}
	case !s.FitsRole(a.Name), s.HasOwnName() && d.OpenElsewhere(s.Name), a.switches(s) && a.Name == "" && d.reusableName(&a) != "":
		if a.resumes(s) {
			a.Last = s
		}
	default:
		s.switchTo(&a)
		return s
	}
	return d.begin(&a)
}

func (a *Arrival) resumes(s *Session) bool {
	return a.Conversation != "" && a.Conversation == s.Conversation && a.Host == s.Host
}

func (a *Arrival) switches(s *Session) bool {
	return a.Conversation != "" && !a.resumes(s) && !a.Subagent
}

// switchTo turns an open session to the conversation of an arrival.
func (s *Session) switchTo(a *Arrival) {
	if a.switches(s) {
		s.Conversation, s.Notified, s.Trace, s.Transcript, s.Greeted, s.ShownAt = a.Conversation, "", a.Trace, a.Transcript, false, a.Now
		s.resumePushes(a.Last)
	}
	if s.Script && !a.Script {
		s.Script, s.Headless = false, false
	}
	s.Roles, s.Rebind = a.Roles, true
}

// begin opens a session. It ends the one that had its key before, if any.
func (d *SessionSet) begin(a *Arrival) *Session {
	for _, before := range d.Open {
		before.Ended = before.Ended || before.Key == a.Key
	}
	s := &a.Session
	s.ShownAt, s.Rebind = a.Now, true
	s.resumePushes(a.Last)
	if s.Name != "" {
		s.Role = ""
	} else if s.Name = d.reusableName(a); s.Name != "" {
		s.Began, s.NamedAfter = a.Last.Began, a.Last.NameFolder()
	} else {
		s.Name = inbox.SessionName(a.Stem, a.Short, d.isNameTaken)
	}
	d.Open = append(d.Open, s)
	return s
}

// reusableName returns the automatic name that a conversation has had, or "" if that is not free.
func (d *SessionSet) reusableName(a *Arrival) string {
	if a.Last == nil || !a.Last.HasOwnName() || d.isNameTaken(a.Last.Name) {
		return ""
	}
	return a.Last.Name
}

// NameFolder returns the folder that has reserved the session's name.
func (s *Session) NameFolder() string { return cmp.Or(s.NamedAfter, s.Folder) }

func (d *SessionSet) isNameTaken(name string) bool {
	return d.OpenElsewhere(name) || slices.ContainsFunc(d.Open, func(s *Session) bool { return !s.Ended && s.Name == name })
}

// OpenElsewhere reports whether an open session in another container has a name.
func (d *SessionSet) OpenElsewhere(name string) bool {
	return slices.ContainsFunc(d.Elsewhere, func(other Neighbor) bool { return other.Name == name && other.Alive() })
}
