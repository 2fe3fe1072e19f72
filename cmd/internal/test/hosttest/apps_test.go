//go:build linux

package hosttest_test

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

// answers checks that a message to the session's name wakes it and no other, and that it
// answers under that name.
func (s *session) answers(desk ...*session) {
	r := s.run
	r.t.Helper()
	question := "MAIL-" + s.unique() + "-for-" + s.name + "."
	if woken, _ := r.wakes(desk, func() string { r.tundish("send", s.name, question); return question }); woken != s {
		r.t.Fatalf("mail for %s woke %s", s.name, woken.name)
	}
	s.approved(s.order(s.host.shell(taught(s.last().text(), question))))
	r.stored(s.name, person, question)
	rest() // for the end of the turn
}

// TestAppsAreNamedAndWoken has a terminal and two conversations of an app in one folder. Each
// is a session with a name of its own.
func TestAppsAreNamedAndWoken(t *testing.T) {
	inEach(t, []seat{background, sdk, editor, desktop, codexApp}, func(t *testing.T, at seat) {
		r, name := newRun(t, at.host), nameOf(at.host)
		r.withGitHub()
		terminal := inTerminal("", at.host).open(r, "app", name)
		first := at.open(r, "app", name+"-2")
		desk := []*session{terminal, first, first.beside(at, "app", name+"-3")}
		r.waits(len(desk))
		for _, s := range desk {
			s.answers(desk...)
		}
	})
}

// TestScriptIsLeftAlone has one-shot scripts that use the Agent SDK. They get no name, no mail
// and no waiter, with which Claude Code would take 30 s to exit.
func TestScriptIsLeftAlone(t *testing.T) {
	t.Parallel()
	h := claude{}
	r := newRun(t, h)
	exits := func(env ...string) time.Duration {
		r.execute(process{argv: r.sdkProgram(prompt), env: append(h.env(r), env...)})
		return time.Since(r.model.last().at)
	}
	bare := exits()
	r.withGitHub()
	r.tundish("send", nameOf(h), "MAIL-waiting")
	check := func(script string, took time.Duration) {
		if t.Logf("%s exits %v after its last request; without tundish %v", script, took, bare); took > bare+2*time.Second {
			t.Errorf("%s is slow to exit", script)
		}
		if r.model.has("MAIL-waiting") || r.model.has(nameOf(h)) || r.processes("wake") != nil {
			t.Errorf("%s has mail, a name or a waiter: %s", script, r.tundish("agents"))
		}
	}
	check("a script", exits())
	check("a script in the shell of an editor's agent", exits("CLAUDE_CODE_ENTRYPOINT=claude-vscode", "CLAUDECODE=1", "CLAUDE_CODE_CHILD_SESSION=1"))

	start, stopped := h.errand(), make(chan struct{}) // the end of the subagent is a second prompt for hooks
	start.args["run_in_background"] = true
	r.model.errands = []step{{after: stopped}}
	r.model.expect(step{calls: []call{start}}, step{reached: stopped})
	check("a script with a subagent", exits())
}

// TestResumedGetsItsOwnAnswer has two conversations in one folder, which each ask the user and
// are closed. They are resumed in the other order.
func TestResumedGetsItsOwnAnswer(t *testing.T) {
	inEach(t, []seat{claudeTerminal, codexTerminal, codexApp}, func(t *testing.T, at seat) {
		r, name := newRun(t, at.host), nameOf(at.host)
		r.withGitHub()
		first := at.open(r, "app", name)
		second := first.beside(at, "app", name+"-2")
		ids := map[*session]string{}
		for _, s := range []*session{first, second} {
			s.approved(s.order(s.host.shell("tundish send " + person + " 'May I?'")))
			r.stored(s.name, person, "May I?")
			shown := s.approved(s.order(s.host.shell("env | grep -e CLAUDE_CODE_SESSION_ID -e CODEX_THREAD_ID")))
			ids[s] = regexp.MustCompile(`[0-9a-f-]{36}`).FindString(shown)
		}
		rest() // for the end of the turns
		first.quit()
		second.quit()
		r.tundish("reply", "1", "ANSWER-for-"+first.name+".")
		r.tundish("reply", "2", "ANSWER-for-"+second.name+".")
		for _, s := range []*session{second, first} {
			s.resume(ids[s])
			s.prompt("Go on.")
			s.reads("ANSWER-for-")
			if read := s.last().text(); strings.Count(read, "ANSWER-for-") != 1 || !s.has("ANSWER-for-"+s.name+".") {
				t.Fatalf("%s has read %q", s.name, regexp.MustCompile(`ANSWER-for-\S+`).FindAllString(read, -1))
			}
		}
		rest()
		second.answers(first, second)
		first.answers(first, second)
	})
}

// quit ends the host as its user does.
func (s *session) quit() {
	s.run.t.Helper()
	if s.label == "" {
		s.say("/exit", s.ended)
		return
	}
	if !s.ended() {
		s.press("C-d")
	}
	s.run.until("the app has ended", s.ended)
}

// resume continues a conversation in a new process of its host.
func (s *session) resume(id string) { s.resumeIn("app", id) }

func (s *session) resumeIn(folder, id string) {
	r := s.run
	r.t.Helper()
	p := s.host.command(r, event{})
	switch {
	case s.label != "":
		p = r.codexApp()
	case s.host == codex{}:
		p.argv = []string{"codex", "resume", id}
	default:
		p.argv = []string{"claude", "--resume", id}
	}
	s.launch(r, s.host, folder, p)
}
