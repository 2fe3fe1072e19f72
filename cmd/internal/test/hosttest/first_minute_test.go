//go:build linux

package hosttest_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A new user types tundish init in a small terminal, answers once, and pastes the last line.
// Rules: SES-1.2, SES-1.11
func TestOneAnswerToInitLeadsToAWokenAgent(t *testing.T) {
	t.Parallel()
	each(t, []agent{claude{}, codex{}}, func(t *testing.T, h agent) {
		r := newRun(t, h)
		env := append(claude{}.env(r), "STUB_KEY=invented-for-the-model", "TERM=xterm-256color", "PS1=$ ")
		s := &terminal{run: r, host: h, pane: r.tmux(slices.Concat(
			[]string{"new-session", "-dPF", "#{pane_id}", "-x", "80", "-y", "24", "-c", r.work, "env", "-i"}, r.env, env, []string{"sh"},
		)...)}
		t.Cleanup(func() { t.Logf("the last screen:\n%s", s.screen()) })
		enter := func(line string) {
			r.tmux("send-keys", "-lt", s.pane, line)
			s.press("Enter")
		}

		enter("tundish init")
		s.await(`(?s)tundish init.*Found.*cancel \(n\)\?`)
		t.Logf("the question:\n%s", s.screen())
		enter("y")
		s.await(`to see it work: .*\n\$`)
		t.Logf("the report:\n%s", s.screen())
		trial := regexp.MustCompile(`to see it work: (tundish send (\S+) .*)`).FindStringSubmatch(s.screen())

		if c, isCodex := h.(codex); isCodex {
			s.await(`to do: start codex and type /hooks(?s:.*)your next prompt`)
			enter(trial[1])
			s.await("(?i)hooks? needs? review")
			t.Logf("the review:\n%s", s.screen())
			s.pressInDialog("Down", "the second choice is selected", func() bool { return s.shows(`› 2\. Trust all`) })
			s.press("Enter")
			r.until("the hooks are trusted", func() bool { return strings.Contains(r.read(c.settings(r)), "trusted_hash") })
			s.await(h.look().ready)
			s.say("Go on.", func() bool { return r.model.has("Go on.") })
		} else {
			enter(trial[1])
		}
		r.until("the model has the message", func() bool { return r.model.has("Say hello.") })
		s.await(reply)

		r.until("the agent is idle", func() bool { return strings.Contains(r.tundish("agents"), "state=idle") })
		rest()
		r.tundish("send", trial[2], "MAIL-wakes")
		r.until("the agent is woken", func() bool { return r.model.has("MAIL-wakes") })
		if agents := r.tundish("agents"); strings.Contains(agents, "\n") || strings.Contains(agents, "wakes=0") || !strings.HasPrefix(agents, trial[2]+"\t") {
			t.Errorf("the agents are:\n%s", agents)
		}
	})
}
