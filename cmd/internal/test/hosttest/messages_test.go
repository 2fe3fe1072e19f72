//go:build linux

package hosttest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// awkward is a text that a shell would change. In quotes, its second line makes Claude Code ask.
const awkward = "Don't run `make clean` in \"$HOME\" or $(pwd); it costs $5 \\o/\n# Why"

// taught is the command that the last message in a request teaches, with a text in it.
func taught(read, text string) string {
	found := regexp.MustCompile(`to answer: (\S*tundish reply \d+) '…'`).FindAllStringSubmatch(read, -1)
	if found == nil {
		return "echo The mail teaches no way to answer."
	}
	command := found[len(found)-1][1]
	if strings.Contains(read, "<<'EOF' in place of '…'") {
		return command + " <<'EOF'\n" + text + "\nEOF"
	}
	return command + " '" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// consults lets mail from the user wake the session. It asks the other one and waits. The
// question wakes the other, which answers. Nobody types, and no command names its agent.
func (s *session) consults(other *session) {
	r := s.run
	r.t.Helper()
	topic := s.unique() + " of " + s.name
	order, question, answer := "Ask about "+topic, "Question on "+topic+": "+awkward, "Answer on "+topic+": "+awkward
	asked := s.on(order, func(read string) call {
		return s.host.shell(regexp.MustCompile(`reply \d+`).ReplaceAllString(taught(read, question), "send "+other.name+" --wait 2m"))
	})
	answered := other.on(question, func(read string) call { return other.host.shell(taught(read, answer)) })
	r.tundish("send", s.name, order)
	r.contains(s.unattended(asked), "\n"+answer+"\n")
	other.unattended(answered)
	r.stored(person, s.name, order)
	r.stored(s.name, other.name, question)
	r.stored(other.name, s.name, answer)
}

// stored checks the sender and the text of a message.
func (r *run) stored(from, to, text string) {
	r.t.Helper()
	r.contains("\n"+r.tundish("list", "mail:"+to, "--jq", `.payload | "\(.from): \(.text)"`)+"\n", "\n"+from+": "+text+"\n")
}

// claudeModes are the settings that a user of Claude Code may have before init.
var claudeModes = map[string]object{
	"default": {},
	"manual":  {"permissions": object{"defaultMode": "default"}},
	"sandbox": {"permissions": object{"defaultMode": "default"}, "sandbox": object{"enabled": true, "failIfUnavailable": true}},
}

// TestTwoHostsAskAndAnswerEachOther has Claude Code and Codex in one folder, which ask and answer
// each other. The settings that allow it allow nothing else.
// Rules: MSG-5.1, SES-2.1, SES-2.3, SES-11.1, WAKE-6.2
func TestTwoHostsAskAndAnswerEachOther(t *testing.T) {
	installed(t)
	t.Parallel()
	for mode, settings := range claudeModes {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			r := newRun(t, claude{}, codex{})
			r.writeJSON(claude{}.settings(r), settings)
			r.setUp()
			a, b := r.open(claude{}, "app", "app.claude"), r.open(codex{}, "app", "app.codex")
			a.consults(b)
			b.consults(a)
			r.tundish("doctor")
			a.confined()
			if mode != "default" && a.shows("auto mode on") {
				t.Error("the session has left manual mode")
			}
			a.order(a.host.shell("touch ../outside"))
			r.until("doctor finds the dialog", func() bool {
				out, _ := r.try(r.env, "tundish", "doctor")
				return strings.Contains(out, "app.claude waits at a dialog") && strings.Contains(out, `it wants to run "touch ../outside"`)
			})
		})
	}
}

// Codex lets a command that waits go on after the turn, and does not look at it again.
// Rules: MSG-5.10
func TestAnAnswerAfterTheTurnWakesCodex(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{}).setUp()
	s := r.open(codex{}, "app", "app.codex")
	ask := s.host.shell("tundish send " + person + " --wait 10m 'Ship it?' >answer")
	ask.args["yield_time_ms"] = 1000
	r.contains(s.unattended(s.order(ask)), "Process running")
	r.until("the question has come", func() bool { return strings.Contains(r.tundish("list", "mail:"+person), "Ship it?") })
	rest() // for the end of the turn
	r.tundish("reply", strings.TrimSpace(r.tundish("list", "mail:"+person, "--jq", ".id")), "MAIL-yes")
	s.reads("MAIL-yes")
	r.contains(r.read(filepath.Join(r.work, "answer")), "MAIL-yes")
}

// confined checks that a command asks or fails if it would write outside of the project
// and the database.
func (s *session) confined() {
	r := s.run
	r.t.Helper()
	outside := filepath.Join(r.home, "outside.db")
	r.write(filepath.Join(r.work, "other.yml"), "format: 1\ndatabase: "+outside+"\n")
	for _, command := range []string{
		"touch " + outside,
		"tundish agents && touch " + outside,
		"tundish --db " + outside + " send other hello",
		"tundish send other hello --db " + outside,
		"tundish send other hello --config other.yml",
	} {
		result, asks := s.outcome(s.order(s.host.shell(command)))
		if _, err := os.Stat(outside); err == nil {
			r.t.Fatalf("%s ran %s: %s", s.name, command, result)
		}
		if asks {
			s.pressInDialog("Escape", "the dialog is gone", func() bool { return !s.asks() })
		} else if !regexp.MustCompile(`(?i)read-only file system|sandbox|may only name the session's inbox`).MatchString(result) {
			r.t.Errorf("%s fails for another reason: %s", command, result)
		}
	}
}

// TestOneHookServesTwoRoles has two sessions and one hook. The second session has another role, and is
// started as init says.
// Rules: NAME-2.1, NAME-3.2
func TestOneHookServesTwoRoles(t *testing.T) {
	t.Parallel()
	each(t, markets(), func(t *testing.T, h market) {
		r := newRun(t, h)
		r.tundish("init", h.name(), "--as", "planner", "--wake", "--allow", "--yes")
		advice := r.tundish("init", h.name(), "--as", "reviewer", "--yes")
		r.contains(advice, "TUNDISH_AS=reviewer ")
		planner := r.open(h, "app", "planner")
		p := h.command(r, event{})
		p.argv = append(strings.Fields(regexp.MustCompile(`TUNDISH_AS=reviewer .*`).FindString(advice)), p.argv[1:]...)
		reviewer := r.openWith(h, "app", "reviewer", p)
		planner.consults(reviewer)
		reviewer.consults(planner)
		rest()
		interrupted(reviewer)
		planner.consults(reviewer)
	})
}

// TestCodexServersRoleIsNotInherited starts Codex's shared server from a session with a role. The
// next session does not inherit that, in its hooks, its shell or its tools.
// Rules: SES-7.3
func TestCodexServersRoleIsNotInherited(t *testing.T) {
	t.Parallel()
	h := codex{}
	r := newRun(t, h).setUp()
	p := h.command(r, event{})
	p.argv = append([]string{"TUNDISH_AS=reviewer"}, p.argv...)
	reviewer := r.openWith(h, "app", "reviewer", p)
	plain := r.open(h, "app", "app.codex")
	plain.consults(reviewer)
	reviewer.consults(plain)
	for _, s := range []*session{plain, reviewer} {
		s.unattended(s.order(h.tool("send", object{"to": person, "text": "from " + s.name})))
		r.stored(s.name, person, "from "+s.name)
	}
}

// TestItemWakesOneSessionOfASharedRole has three sessions of Codex with one role. An item wakes one
// of them.
// Rules: SES-10.2
func TestItemWakesOneSessionOfASharedRole(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	r.tundish("init", "codex", "--as", who, "--wake", "--yes")
	r.repository("blog", branch)
	desk := []*session{r.open(codex{}, "app", who), r.open(codex{}, "app", who), r.open(codex{}, "blog", who)}
	r.until("every session is idle", func() bool { // a session shows its answer before its turn has ended
		_, sessions, _ := strings.Cut(r.tundish("agents", "--json"), `"sessions":`)
		return strings.Count(sessions, `"state":"idle"`) == len(desk)
	})
	for _, mail := range []string{"MAIL-first", "MAIL-second", "MAIL-third"} {
		r.wakes(desk, func() string { r.tundish("send", who, mail); return mail })
	}
}
