//go:build linux

package hosttest_test

import (
	"slices"
	"strings"
	"testing"
)

// named are the hosts whose sessions get names.
func named() []agent { return append(sleepers(), gemini{}) }

// nameOf is the name of the first session of a host in the folder app.
func nameOf(h agent) string { return "app." + strings.TrimSuffix(h.name(), "-code") }

// gets sends the session a message, and returns when its hook has delivered it.
func (s *session) gets(text string) {
	s.run.t.Helper()
	s.run.tundish("send", s.name, text)
	if !slices.Contains(sleepers(), s.host) {
		s.prompt(s.unique())
	}
	s.reads(text)
	s.reads("inbox of " + s.name)
}

// signs checks that hook, shell and MCP server agree on the session's name.
func (s *session) signs(tool func(string, object) call) {
	s.run.t.Helper()
	s.gets("MAIL-for-" + s.name + ".")
	s.approved(s.order(s.host.shell("tundish send " + person + " shell")))
	s.run.stored(s.name, person, "shell")
	s.approved(s.order(tool("send", object{"to": person, "text": "tool"})))
	s.run.stored(s.name, person, "tool")
}

// pulls checks that the MCP server gives the session the mail that came while its model thought.
func (s *session) pulls() {
	s.run.t.Helper()
	pulled := s.on("Pull now.", func(string) call {
		if _, err := s.run.try(s.run.env, "tundish", "send", s.name, "MAIL-by-tool"); err != nil {
			s.run.t.Error(err)
		}
		return s.host.tool("pull", object{})
	})
	s.prompt("Pull now.")
	s.run.contains(s.approved(pulled), "MAIL-by-tool")
}

// TestSessionAnswersUnderItsOwnName has a session of each host. A run without a terminal comes
// first, and leaves the mail to it. The session answers unattended, under its name, and can do no
// more.
// Rules: SES-5.1, SES-6.1
func TestSessionAnswersUnderItsOwnName(t *testing.T) {
	t.Parallel()
	each(t, named(), func(t *testing.T, h agent) {
		r := newRun(t, h).setUp()
		if h != (codex{}) { // for which init adds the server
			h.connect(r, "tundish", "mcp", "--auto", h.name())
		}
		r.tundish("send", nameOf(h), "MAIL-waiting")
		failure := r.fail("app", branch)
		r.execute(h.command(r, event{}))
		r.unread(1, "Mail from the tundish inbox")
		s := r.openWithMail(h, "app", nameOf(h))
		s.reads("MAIL-waiting")
		s.reads(failure)
		answered := s.on("MAIL-question", func(read string) call { return h.shell(taught(read, awkward)) })
		s.gets("MAIL-question")
		if h == (copilot{}) { // which has no rule for single commands of tundish
			s.approved(answered)
		}
		s.unattended(answered)
		r.stored(s.name, person, awkward)
		s.signs(h.tool)
		if !isOpencode(h) && h != (pi{}) { // which by default run tundish with any flags
			s.confined()
		}
	})
}

// TestTwoSessionsInAFolderKeepTheirNames has two sessions of one host in one folder. Their names
// outlive /clear.
// Rules: SES-4.1, SES-4.2, SES-5.10
func TestTwoSessionsInAFolderKeepTheirNames(t *testing.T) {
	t.Parallel()
	each(t, markets(), func(t *testing.T, h market) {
		r := newRun(t, h).setUp()
		if h != (codex{}) {
			h.connect(r, "tundish", "mcp", "--auto", h.name())
		}
		first := r.open(h, "app", nameOf(h))
		r.waits(1)
		second := r.open(h, "app", nameOf(h)+"-2")
		first.consults(second)
		first.signs(h.tool)
		second.pulls()
		cleared(second)
		second.signs(h.tool)
	})
}

// TestReadOnlySandboxPointsToTheMCPTools has Codex in a sandbox in which the shell cannot answer.
// The error points to the MCP tools, which can.
// Rules: SES-3.1
func TestReadOnlySandboxPointsToTheMCPTools(t *testing.T) {
	t.Parallel()
	h := codex{}
	r := newRun(t, h)
	r.write(h.settings(r), "sandbox_mode = \"read-only\"\n"+r.read(h.settings(r)))
	s := r.setUp().open(h, "app", "app.codex")
	byShell := s.on("MAIL-question", func(read string) call { return h.shell(taught(read, "shell")) })
	byTool := s.on("MAIL-question", func(string) call { return h.tool("reply", object{"id": 1, "text": awkward}) })
	s.gets("MAIL-question")
	r.contains(s.unattended(byShell), "sandbox", "MCP")
	s.unattended(byTool)
	r.stored(s.name, person, awkward)
}
