//go:build linux

package hosttest_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	processes "github.com/tundish-go/tundish/cmd/internal/session/process"
)

// TestQuestionsAndPromptsNotifyTheUserOnce has five sessions, no page and no --wake. A question
// from a sandbox and a permission prompt each run the user's command once, outside the sandbox,
// within two seconds of being due. A permission prompt is due later if the user has just typed.
// Rules: NOTIFY-3.1, SEE-3.2, SEE-8.10
func TestQuestionsAndPromptsNotifyTheUserOnce(t *testing.T) {
	r := newRun(t, claude{}, codex{})
	r.writeJSON(claude{}.settings(r), claudeModes["sandbox"])
	log := filepath.Join(r.home, "notified") // which no sandbox may write
	r.write(filepath.Join(r.home, ".config/tundish/config.yml"), "format: 1\nnotify:\n  command: [sh, -c, 'cat >>notified']\n")
	r.tundish("init", "--allow", "--yes")
	r.repository("blog", branch)
	desk := []*session{
		r.open(claude{}, "app", "app.claude"), r.open(codex{}, "app", "app.codex"),
		r.open(claude{}, "blog", "blog.claude"), r.open(codex{}, "blog", "blog.codex"), r.open(claude{}, "app", "app.claude-2"),
	}
	r.write(log, "") // doctor has sent tests
	want := ""
	notified := func(text string, due time.Time) (took time.Duration) {
		t.Helper()
		want += "tundish: " + text + "\n"
		r.until("the command gets "+text, func() bool { return len(r.read(log)) >= len(want) })
		took = time.Since(due)
		t.Logf("%.2f s for %q", took.Seconds(), text)
		if took > 2*time.Second && load() <= 2*float64(runtime.NumCPU()) {
			t.Error("that is too slow")
		}
		if rest(); r.read(log) != want {
			t.Fatalf("the command has got\n%swant\n%s", r.read(log), want)
		}
		return took
	}
	for _, s := range desk[:2] {
		asked := s.order(s.host.shell("tundish send " + person + " --wait 2m 'May " + s.name + " run $(rm -rf build/*)?'"))
		r.until("the question is stored", func() bool { return strings.Contains(r.tundish("list", "mail:"+person), "May "+s.name) })
		stored, id := time.Now(), r.tundish("list", "mail:"+person, "--limit", "1", "--jq", ".id")
		notified(s.name+" waits for your answer: May "+s.name+" run $(rm -rf build/*)? (tundish reply "+id+")", stored)
		r.tundish("reply", id, "No.")
		r.contains(s.unattended(asked), "No.")
		for _, hasJustTyped := range []bool{false, true} {
			c := s.host.shell("touch ../outside")
			if s.host == (codex{}) {
				c.args["sandbox_permissions"], c.args["justification"] = "require_escalated", "May I?"
			} else {
				c.args["dangerouslyDisableSandbox"] = true
			}
			id := s.order(c)
			r.until("the host asks", s.asks)

			text := s.name + " waits at a dialog (permission prompt for " + c.name + ": touch), and reads no mail"
			if hasJustTyped {
				if took := notified(text, s.endOfTyping()); took < 0 {
					t.Error("the user may still have been typing")
				}
			} else {
				s.setLastInput(time.Now().Add(-time.Hour))
				notified(text, time.Now().Add(5*time.Second)) // it must stay for that long
			}

			s.approved(id)
			r.until("the dialog is over", func() bool { return !strings.Contains(r.tundish("status", "--all"), "at a dialog") })
		}
	}
	if n := len(r.processes("notifier")); n != 1 {
		t.Errorf("%d processes notify", n)
	}
	for _, s := range desk {
		s.kill()
	}
	r.until("nothing is left to notify", func() bool { return len(r.processes("notifier")) == 0 })
}

// endOfTyping returns when the terminal will certainly have had no input for 20 seconds. Linux records
// only the first input in each period of eight seconds.
func (s *terminal) endOfTyping() time.Time {
	const period = 8 * time.Second
	return processes.LastInput(s.device()).Truncate(period).Add(period + 20*time.Second)
}

// setLastInput makes it look as if the user had last typed at a time.
func (s *terminal) setLastInput(at time.Time) {
	s.run.t.Helper()
	if err := os.Chtimes(s.device(), at, time.Time{}); err != nil {
		s.run.t.Fatal(err)
	}
}

func (s *terminal) device() string {
	return s.run.tmux("display-message", "-pt", s.pane, "#{pane_tty}")
}
