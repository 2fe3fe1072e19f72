package session

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Arrival is the input of [KnownSessions.Enter]: a conversation whose hook has found no up-to-date
// session record.
type Arrival struct {
	// Session holds what the hook has observed. Its Name is the role that the session was started
	// with, or empty if it needs an automatic name. Its Role is the shared name whose mail it also
	// reads if it gets an automatic name.
	Session

	Stem, Short string   // the two parts of an automatic name, such as app and claude
	Subagent    bool     // the hook runs in a subagent, whose conversation is not on the screen
	Last        *Session // the record with which the conversation was closed or left; nil for none
	Continued   *Session // the open session whose host has moved its conversation here; nil for none
	Now         int64    // Unix microseconds
}

// InProcessOf returns the open session that runs in the same process as an arrival, or nil.
func (set *KnownSessions) InProcessOf(a *Arrival) *Session {
	i := slices.IndexFunc(set.Open, func(s *Session) bool { return !s.Ended && s.Key == a.Key && s.SameProcess(&a.Session) })
	if i < 0 {
		return nil
	}
	return set.Open[i]
}

// SplitEnded returns the open sessions that go on, and those that must be closed.
func (set *KnownSessions) SplitEnded() (living, ended []*Session) {
	for _, s := range set.Open {
		if s.Ended {
			ended = append(ended, s)
		} else {
			living = append(living, s)
		}
	}
	return living, ended
}

// NeedsName reports whether [KnownSessions.Enter] may have to make a new name for an arrival without a
// role. The caller must then fill in Stem.
func (set *KnownSessions) NeedsName(a *Arrival) bool {
	s := set.InProcessOf(a)
	return s == nil || !s.HasOwnName() || set.OpenElsewhere(s.Name)
}

// ClassifyScript sets Script and Headless for a session that a program drives. known is the
// session's open record and last is the conversation's previous record; either may be nil.
//
// Such a session often ends after one prompt, and its host would then take 30 seconds to exit if a
// waiter were running. A hook cannot know whether a second prompt will come. So the session gets a
// waiter, and is treated as if a person attended it, only from its second prompt on. Until then, it
// gets mail only if it resumes a conversation that has a name (SES-6).
func (s *Session) ClassifyScript(known, last *Session, secondPrompt bool) {
	wasScript := known == nil || known.Script
	s.Script = wasScript && !secondPrompt

	wasHeadless := known == nil || known.Headless
	resumesName := last != nil && last.HasOwnName()
	s.Headless = s.Script && wasHeadless && !resumesName
}

// Enter returns the session for an arrival: the open session of its process, or else a new one. A
// session keeps its name when it starts a new conversation. A resumed conversation gets its
// previous name back, if that is free. So does one that has moved, which ends its old session (SES-4).
func (set *KnownSessions) Enter(a Arrival) *Session {
	if a.Continued != nil {
		a.Continued.Ended = true
		a.Last = a.Continued
	}
	if i := slices.IndexFunc(set.Open, func(s *Session) bool { return s.Ended && a.resumes(s) }); i >= 0 {
		a.Last = set.Open[i] // its host was killed
	}
	s := set.InProcessOf(&a)
	if s == nil {
		return set.begin(&a)
	}

	roleChanged := !s.FitsRole(a.Name)
	if roleChanged && a.Name != "" {
		// A second hook in the same process reads for another subscriber, and gets no record.
		return &Session{Name: a.Name, Host: a.Host, Folder: a.Folder, Process: a.Process}
	}

	lostName := s.HasOwnName() && set.OpenElsewhere(s.Name)
	bringsOwnName := a.switches(s) && a.Name == "" && set.reusableName(&a) != ""
	if roleChanged || lostName || bringsOwnName {
		if a.resumes(s) {
			a.Last = s
		}
		return set.begin(&a)
	}
	s.switchTo(&a)
	return s
}

// resumes reports whether the arrival is the conversation that s has recorded.
func (a *Arrival) resumes(s *Session) bool {
	return a.Conversation != "" && a.Conversation == s.Conversation && a.Host == s.Host
}

// switches reports whether the arrival replaces the conversation that s shows.
func (a *Arrival) switches(s *Session) bool {
	return a.Conversation != "" && !a.resumes(s) && !a.Subagent
}

// conversationBegan returns when the arrival's conversation began. One that is resumed keeps its time.
func (a *Arrival) conversationBegan() int64 {
	if a.Last != nil {
		return a.Last.ConversationBegan
	}
	return a.ConversationBegan
}

// switchTo makes an open session show the conversation of an arrival.
func (s *Session) switchTo(a *Arrival) {
	if a.switches(s) {
		s.Conversation, s.Trace, s.Transcript = a.Conversation, a.Trace, a.Transcript
		s.Notified = ""
		s.Greeted = false
		s.ShownAt, s.ConversationBegan = a.Now, a.conversationBegan()
		s.resumePushes(a.Last)
	}
	if s.Script && !a.Script {
		s.Script, s.Headless = false, false
	}
	s.Roles, s.PollsTerminal, s.Rebind = a.Roles, a.PollsTerminal, true
}

// begin opens a new session for an arrival. It ends any earlier session with the same key.
func (set *KnownSessions) begin(a *Arrival) *Session {
	for _, before := range set.Open {
		before.Ended = before.Ended || before.Key == a.Key
	}
	s := &a.Session
	s.ShownAt, s.ConversationBegan, s.Rebind = a.Now, a.conversationBegan(), true
	s.resumePushes(a.Last)
	switch previousName := set.reusableName(a); {
	case s.Name != "": // it was given a role, which is its only name
		s.Role = ""
	case previousName != "":
		s.Name = previousName
		s.Began, s.NamedAfter = a.Last.Began, a.Last.NameFolder()
	default:
		s.Name = inbox.SessionName(a.Stem, a.Short, set.isNameTaken)
	}
	set.Open = append(set.Open, s)
	return s
}

// reusableName returns the automatic name that the conversation had before, or "" if it had none or
// the name is in use.
func (set *KnownSessions) reusableName(a *Arrival) string {
	if a.Last == nil || !a.Last.HasOwnName() || set.isNameTaken(a.Last.Name) {
		return ""
	}
	return a.Last.Name
}

// NameFolder returns the folder that has reserved the session's name.
func (s *Session) NameFolder() string { return cmp.Or(s.NamedAfter, s.Folder) }

func (set *KnownSessions) isNameTaken(name string) bool {
	return set.OpenElsewhere(name) || slices.ContainsFunc(set.Open, func(s *Session) bool { return !s.Ended && s.Name == name })
}

// OpenElsewhere reports whether an open session in another container uses a name.
func (set *KnownSessions) OpenElsewhere(name string) bool {
	return slices.ContainsFunc(set.Elsewhere, func(other Neighbor) bool { return other.Name == name && other.Alive() })
}
