//go:build linux

package hosttest_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// guideLines returns the lines of a guide that begin with a text, without their indentation.
func (r *run) guideLines(guide, start string) string {
	r.t.Helper()
	lines := regexp.MustCompile(`(?m)`+regexp.QuoteMeta(start)+`.*$`).FindAllString(r.read(filepath.Join("../../../../docs/guides", guide)), -1)
	if len(lines) == 0 {
		r.t.Fatalf("%s has no line that begins with %q", guide, start)
	}
	return strings.Join(lines, "\n") + "\n"
}

func TestTheGuidesRulesLetCodexPushUnattended(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	r.withOrigin()
	r.write(filepath.Join(r.home, ".codex", "rules", "default.rules"), r.guideLines("hosts.md", "prefix_rule("))
	r.write(filepath.Join(r.work, "fix.txt"), "fixed\n")
	s := r.open(codex{}, "app", "app.codex")
	line := "git add fix.txt && git commit -qm Fix && git push -qu origin HEAD && tundish ci"
	r.contains(s.unattended(s.order(s.host.shell(line))), "End your turn")
}

func TestTheGuidesRulesLetClaudeCodePushUnattended(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{})
	r.withOrigin()
	rules := regexp.MustCompile(`Bash\(git [a-z]+:\*\)`).FindAllString(r.read("../../../../docs/guides/hosts.md"), -1)
	r.writeJSON(filepath.Join(r.work, ".claude", "settings.local.json"), map[string]any{"permissions": map[string]any{"allow": rules}})
	r.write(filepath.Join(r.work, "fix.txt"), "fixed\n")
	s := r.open(claude{}, "app", "app.claude")
	line := "git add fix.txt && git commit -qm Fix && git push -qu origin HEAD && tundish ci"
	r.contains(s.unattended(s.order(s.host.shell(line))), "End your turn")
}

// Rules: OUT-21.1, MSG-10.3
func TestAPromptAndADelayedMessageEachWakeAnIdleAgentOnce(t *testing.T) {
	inEach(t, []seat{claudeTerminal, codexTerminal}, func(t *testing.T, at seat) {
		r := newRun(t, at.host).setUp()
		s := at.open(r, "app", "the session")
		name := "app." + strings.TrimSuffix(at.host.name(), "-code")
		rest() // for the end of the last turn
		r.wakes([]*session{s}, func() string {
			r.tundish("outbox", "accept", "app", name, "MAIL-run the tests")
			r.tundish("outbox", "run", "--once", "--deliver", "mail:")
			return "MAIL-run the tests"
		})
		r.stored(person, name, "MAIL-run the tests")

		rest()
		const delay = 10 * time.Second
		_, took := r.wakes([]*session{s}, func() string {
			r.contains(r.tundish("send", name, "MAIL-look at the deploy", "--delay", delay.String()), "scheduled 1")
			return "MAIL-look at the deploy"
		})
		if took < delay-time.Second { // times are whole seconds
			t.Errorf("a message with a delay of %s woke the agent after %s", delay, took)
		}
		t.Logf("a message with a delay of %s woke the agent after %s", delay, took)
	})
}

// The agent runs the command that its mail names, in its sandbox and without a dialog.
// Rules: HOOK-8.1
func TestAWokenAgentCanAckAsItsMailSays(t *testing.T) {
	inEach(t, []seat{claudeTerminal, codexTerminal}, func(t *testing.T, at seat) {
		r := newRun(t, at.host).setUp()
		s := at.open(r, "app", "the session")
		name := "app." + strings.TrimSuffix(at.host.name(), "-code")
		r.tundish("subscribe", "work", "--as", name, "--queue", "jobs", "--share", "one", "--consume", "on-ack")
		rest() // for the end of the last turn

		const job = "MAIL-review the invoice job"
		advice := regexp.MustCompile(`\S*tundish ack \d+ --as \S+ --subscription work.*`)
		ack := s.on(job, func(read string) call {
			command := advice.FindString(read)
			if command == "" {
				t.Error("the mail does not say how to ack")
			}
			return s.host.shell(strings.Replace(command, "…", "Reviewed.", 1))
		})
		before := s.last().Agent
		r.tundish("publish", "jobs", `"`+job+`"`)
		r.contains(s.unattended(ack), "acked ")

		rest() // for a reminder, which must not come
		if requests := s.last().Agent - before; requests != 2 {
			t.Errorf("the session made %d requests, want one for the job and one for the result of its ack", requests)
		}
		if copies := strings.Count(s.last().text(), job); copies != 1 {
			t.Errorf("the session has the job %d times", copies)
		}
	})
}
