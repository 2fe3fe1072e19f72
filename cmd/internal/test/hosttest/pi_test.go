//go:build linux

package hosttest_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// pi is the coding agent of that name. Its only setting is the address of the model.
type pi struct{}

func (pi) name() string { return "pi" }

func (pi) version(t *testing.T) string {
	return packageVersion(t, "pi/node_modules/@earendil-works/pi-coding-agent")
}

// events leaves out session_start, at which only a terminal runs the hook.
func (pi) events() []event {
	return []event{
		{name: "before_agent_start", when: atPrompt},
		{name: "turn_end", when: atTool},
		{name: "agent_before_settle", when: atStop},
		{name: "subagent", when: inChild},
	}
}

func (pi) shell(command string) call { return call{name: "bash", args: object{"command": command}} }

// errand starts a second run of pi, since it has no tool for subagents.
func (h pi) errand() call { return h.shell("pi -p '" + errand + ": run pwd' </dev/null") }

// look has a dialog that never shows: pi asks for no permissions.
func (pi) look() look { return look{ready: "stub-model", dialog: "Allow this", exit: "/quit"} }

func (pi) connect(r *run, server ...string) {
	tundish := object{"command": server[0], "args": server[1:], "exposure": "direct"}
	r.writeJSON(filepath.Join(r.home, ".pi", "agent", "mcp.json"), object{"mcpServers": object{"tundish": tundish}})
}

func (pi) tool(name string, args object) call { return call{name: "mcp__tundish__" + name, args: args} }

func (pi) prepare(r *run) {
	r.command(r.env, "rm", filepath.Join(r.bin, "node"))
	r.link("node", "pi-node/bin/node")
	r.link("pi", "pi/node_modules/.bin/pi")
	r.writeJSON(filepath.Join(r.home, ".pi", "agent", "models.json"), object{"providers": object{"stub": object{
		"baseUrl": r.model.url + "/v1", "api": "openai-completions", "apiKey": "invented-for-the-model",
		"models": []object{{"id": "stub-model"}},
	}}})
}

// only has nothing to do: when the mail of an event arrives, no other event comes before it.
func (pi) only(*run, event) {}

func (pi) command(*run, event) process {
	return process{argv: []string{"pi", "-p", prompt}, env: []string{"PI_OFFLINE=1"}}
}

// Nobody types before the failed build or the question. The session keeps its name, and can be
// woken, in a new conversation and after its extensions were loaded again.
// Rules: WAKE-1.1, SES-5.1
func TestPiIsWokenByAFailedBuildAndAnswersAMessage(t *testing.T) {
	t.Parallel()
	h := pi{}
	r := newRun(t, h).setUp()
	s := &session{model: r.model, name: "app.pi"}
	s.launch(r, h, "app", h.command(r, event{}))
	r.waits(1)
	r.wakes([]*session{s}, func() string { return r.fail("app", branch) })
	r.contains(s.last().text(), "You are app.pi in tundish")

	answers := func(question string) {
		answer := "On " + question + ": " + awkward
		answered := s.on(question, func(read string) call { return h.shell(taught(read, answer)) })
		s.gets(question)
		s.unattended(answered)
		r.stored(s.name, person, answer)
		rest()
	}
	answers("MAIL-first")

	s.say("/new", func() bool { return s.shows("New session started") })
	answers("MAIL-second")
	r.contains(s.last().text(), "You are app.pi in tundish")
	if s.has("MAIL-first") {
		t.Error("the mail went to the conversation that the user has left")
	}

	s.say("/reload", func() bool { return s.shows("Reloaded") })
	answers("MAIL-third")
	r.contains(r.tundish("doctor", "pi"), "never woken")
}

// Mail that arrives during a request comes with the next one, also if the user presses Esc.
func TestPiLosesNoMailThatArrivesDuringATurn(t *testing.T) {
	t.Parallel()
	h := pi{}
	r := newRun(t, h).setUp()
	s := r.open(h, "app", "app.pi")
	for _, mail := range []string{"MAIL-at-work", "MAIL-interrupted"} {
		rest()
		thinking := step{calls: []call{h.shell("true")}, reached: make(chan struct{}), after: make(chan struct{})}
		s.expect(thinking)
		s.prompt(s.unique())
		before := s.last().Agent
		waiters := r.processes("wake")
		r.tundish("send", s.name, mail)
		r.until("the waiter has taken the mail", func() bool { return !slices.Equal(r.processes("wake"), waiters) })
		if mail == "MAIL-interrupted" {
			s.press("Escape")
		} else {
			close(thinking.after)
		}
		s.reads(mail)
		rest()
		if requests, copies := s.last().Agent-before, strings.Count(s.last().text(), mail); requests != 1 || copies != 1 {
			t.Errorf("%s took %d requests, and came %d times", mail, requests, copies)
		}
	}
}
