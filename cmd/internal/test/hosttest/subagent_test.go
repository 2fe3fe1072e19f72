//go:build linux

package hosttest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestBackgroundSubagentWorksAndItsPromptNotifies has a parent that ends its turn while its subagent
// thinks. Apart from what init writes, the hosts have their default settings.
// Rules: SEE-5.1, SEE-5.2, SEE-6.1
func TestBackgroundSubagentWorksAndItsPromptNotifies(t *testing.T) {
	installed(t)
	t.Parallel()
	for name, h := range map[string]agent{"app.claude": claude{}, "app.codex": codex{}} {
		t.Run(h.name(), func(t *testing.T) {
			r := newRun(t, h)
			log := filepath.Join(r.home, "notified")
			r.write(filepath.Join(r.home, ".config/tundish/config.yml"), "format: 1\nnotify:\n  command: [sh, -c, 'cat >>notified']\n")
			r.tundish("init", "--allow", "--wake", "--yes")
			s := r.open(h, "app", name)
			r.write(log, "") // doctor has sent tests
			awaitState := func(state string) {
				t.Helper()
				r.until("the session is "+state, func() bool { return strings.Contains(r.tundish("agents"), "state="+state) })
			}
			parentRests := func() bool {
				return strings.Contains(r.statusOnTerminal(), "> "+reply)
			}

			start, risky := claude{}.errand(), h.shell("touch ../outside")
			if h == (codex{}) {
				start = codex{}.errand()
				start.args["message"] = errand + " in " + s.key
				risky.args["sandbox_permissions"], risky.args["justification"] = "require_escalated", "May I?"
			}
			thinking := make(chan struct{})
			s.mu.Lock()
			s.errands = []step{{calls: []call{risky}, after: thinking}}
			s.mu.Unlock()
			s.approved(s.order(start))
			r.until("status has the parent's last words", parentRests)
			rest()
			r.contains(r.tundish("agents"), "state=working")

			r.tundish("send", name, "pineapple")
			s.reads("pineapple")
			r.until("the parent rests again", parentRests)
			r.write(log, "") // starting the subagent may have needed a permission too

			close(thinking)
			r.until("the user is notified", func() bool { return strings.Contains(r.read(log), "a subagent of "+name+" waits at a dialog") })
			awaitState("waiting")
			r.tundish("send", name, "mango")
			s.reads("mango")
			r.until("the subagent has its permission", func() bool {
				if s.asks() {
					s.agree()
				}
				_, err := os.Stat(filepath.Join(r.home, "outside"))
				return err == nil
			})
			awaitState("idle")
			if notified := r.read(log); strings.Count(notified, "\n") != 1 {
				t.Errorf("want one notification, got:\n%s", notified)
			}
			t.Log(r.read(log))
		})
	}
}

// Rules: SEE-6.1
func TestStatusShowsWhatClaudeAsksInADialog(t *testing.T) {
	r := newRun(t, claude{})
	r.tundish("init", "--yes")
	s := r.open(claude{}, "app", "app.claude")
	s.order(call{name: "AskUserQuestion", args: object{"questions": []object{{
		"question": "Should I drop legacy_id?", "header": "Column", "multiSelect": false,
		"options": []object{{"label": "Drop", "description": "Drop it"}, {"label": "Keep", "description": "Keep it"}},
	}}}})
	r.until("status has the question", func() bool { return strings.Contains(r.statusOnTerminal(), "> Should I drop legacy_id?") })
}

func (r *run) statusOnTerminal() string {
	return r.command(r.env, "script", "-qec", "tundish status", "/dev/null")
}
