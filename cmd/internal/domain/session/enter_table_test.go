package session

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// entering is an open session a.claude, and a hook of its own process and conversation.
type entering struct {
	open Session
	Arrival
	elsewhere []Neighbor
}

func newEntering() entering {
	e := entering{open: polledSession("a.claude", Upstream{})}
	e.Arrival = Arrival{Session: e.open, Stem: "new", Short: "claude"}
	e.Name, e.open.Greeted = "", true
	return e
}

func (e *entering) sessions() *KnownSessions {
	return &KnownSessions{Open: []*Session{&e.open}, Elsewhere: e.elsewhere}
}
func (e *entering) loseName() { e.elsewhere = []Neighbor{{Name: e.open.Name}} }
func (e *entering) makeRole() { e.open.Name, e.open.Role = "fixer", "" }
func (e *entering) resume(name, role string) {
	e.Conversation, e.Last = "earlier", &Session{Name: name, Role: role}
}

func TestAHookNeedsANameUnlessItsProcessHasOne(t *testing.T) {
	row := table.Of(t, newEntering(), func(e entering) bool { return e.sessions().NeedsName(&e.Arrival) })
	row("its own session", false, nil)
	row("that has ended", true, func(e *entering) { e.open.Ended = true })
	row("another key", true, func(e *entering) { e.Key = "other" })
	row("another process", true, func(e *entering) { e.Process++ })
	row("a reused process id", true, func(e *entering) { e.StartTime = "later" })
	row("another container", true, func(e *entering) { e.PIDNamespace = "other" })
	row("a role", true, func(e *entering) { e.makeRole() })
	row("its name is taken", true, func(e *entering) { e.loseName() })
}

func TestASessionKeepsItsNameUnlessItLosesItOrResumesAnother(t *testing.T) {
	row := table.Of(t, newEntering(), func(e entering) string {
		switch s := e.sessions().Enter(e.Arrival); {
		case s == &e.open && s.Greeted:
			return "unchanged"
		case s == &e.open:
			return "switched"
		case e.open.Ended:
			return "replaced by " + s.Name
		default:
			return "beside " + s.Name
		}
	})
	row("the same conversation", "unchanged", nil)
	row("a new one", "switched", func(e *entering) { e.Conversation = "new" })
	row("an unknown one", "unchanged", func(e *entering) { e.Conversation = "" })
	row("a subagent's", "unchanged", func(e *entering) { e.Conversation, e.Subagent = "new", true })
	row("one with a name", "replaced by b.claude", func(e *entering) { e.resume("b.claude", "claude") })
	row("a subagent's with a name", "unchanged", func(e *entering) { e.resume("b.claude", "claude"); e.Subagent = true })
	row("one that had a role", "switched", func(e *entering) { e.resume("fixer", "") })
	row("its name is taken", "replaced by new.claude", func(e *entering) { e.loseName() })
	row("a second hook for a role", "beside fixer", func(e *entering) { e.Name = "fixer" })
	row("a role is given up", "replaced by new.claude", func(e *entering) { e.makeRole() })
	row("a role is shared", "unchanged", func(e *entering) { e.makeRole(); e.Name = "fixer"; e.loseName() })
	row("a role resumes a name", "switched", func(e *entering) { e.makeRole(); e.Name = "fixer"; e.resume("b.claude", "claude") })
	row("a second process with its own record", "beside b.claude", func(e *entering) { e.Key, e.Last = "other", &Session{Name: "b.claude", Role: "claude"} })
	row("resumed after a kill", "replaced by a.claude", func(e *entering) { e.open.Ended = true })
	row("a new conversation after a kill", "replaced by new.claude", func(e *entering) { e.open.Ended, e.Conversation = true, "new" })
	row("another host after a kill", "replaced by new.claude", func(e *entering) { e.open.Ended, e.Host = true, "codex" })
	row("unknown conversations after a kill", "replaced by new.claude", func(e *entering) { e.open.Ended, e.open.Conversation, e.Conversation = true, "", "" })
}

func TestOnlyAScriptBecomesAttended(t *testing.T) {
	script := newEntering()
	script.open.Script, script.open.Headless = true, true
	row := table.Of(t, script, func(e entering) bool { return e.sessions().Enter(e.Arrival).Headless })
	row("its second prompt", false, nil)
	row("still a script", true, func(e *entering) { e.Script = true })
	row("never a script", true, func(e *entering) { e.open.Script = false })
}

func TestAScriptIsHeadlessUntilItsSecondPromptUnlessItResumesAName(t *testing.T) {
	type hook struct {
		known, last  *Session
		secondPrompt bool
	}
	type kind struct{ script, headless bool }
	row := table.Of(t, hook{}, func(h hook) kind {
		var s Session
		s.ClassifyScript(h.known, h.last, h.secondPrompt)
		return kind{s.Script, s.Headless}
	})
	row("the first hook", kind{true, true}, nil)
	row("a later hook", kind{true, true}, func(h *hook) { h.known = &Session{Script: true, Headless: true} })
	row("the second prompt", kind{}, func(h *hook) { h.secondPrompt = true })
	row("after that", kind{}, func(h *hook) { h.known = &Session{} })
	row("it resumes a name", kind{script: true}, func(h *hook) { h.last = &Session{Role: "claude"} })
	row("it has resumed one", kind{script: true}, func(h *hook) { h.known = &Session{Script: true} })
	row("it resumes a role", kind{true, true}, func(h *hook) { h.last = &Session{Name: "fixer"} })
}
