//go:build linux

package hosttest_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// agent is a host of an agent, in whose hooks tundish runs.
type agent interface {
	name() string // as in pull --hook
	version(t *testing.T) string
	events() []event
	shell(command string) call          // a call of its shell tool
	tool(name string, args object) call // a call of a tool of our MCP server
	connect(r *run, server ...string)   // adds that server
	look() look
	prepare(r *run)                  // its settings, without the hook
	only(r *run, e event)            // leaves the hook at one event
	command(r *run, e event) process // a session with one prompt
}

// A parent is a host whose subagents must get no mail.
type parent interface {
	errand() call // a call of a subagent
}

func agents() []agent {
	return []agent{claude{}, codex{}, gemini{}, opencode{}, opencode2{}, gaff{}, copilot{}, pi{}}
}

// label is the name of a host's subtests.
func label(h agent) string {
	if h == (opencode2{}) {
		return "opencode2"
	}
	return h.name()
}

// marketplace is the root of the repository.
const marketplace = "../../../.."

// A market is a host that installs plugins.
type market interface {
	agent
	plug(r *run)                           // installs our plugin
	plugged(name string, args object) call // a call of a tool of its server
}

func markets() []market { return []market{claude{}, codex{}} }

// event is a moment in a session at which a host can take mail.
type event struct {
	name string
	when moment
	like string // the event that `tundish init` writes and whose hook is put here

	everywhere []string // other events at which the hook is put; nil: none
	plugin     bool     // the hooks are those of the plugin
}

// both is a session with the plugin, and with the hooks that init writes beside it.
const both = "plugin-and-init"

// moment is when mail arrives.
type moment int

const (
	atPrompt moment = iota // before the session
	atTool                 // when the model calls tools, two at once
	atStop                 // when the model has no more to call
	inChild                // when a subagent calls tools: it is not meant for that
	always                 // at all three, with all the hooks that init writes
)

// letter is a mail, and the number of the request in which it has to reach the
// model; 0: any.
type letter struct {
	text    string
	request int
}

// plan is what is to happen in a session.
type plan struct {
	letters []letter
	before  []string // those that are there when the session starts
	steps   []step
	errands []step
}

func planned(h agent, e event) plan {
	text := func(n string) string { return "MAIL-" + h.name() + "-" + e.name + "-" + n }
	first, second, third := text("first"), text("second"), text("third")
	two := []call{h.shell("tundish agents"), h.shell(`tundish send other '{"agent_id":"not mine"}'`)}
	switch e.when {
	case atPrompt:
		return plan{letters: []letter{{first, 1}}, before: []string{first}}
	case atTool:
		return plan{letters: []letter{{first, 2}}, steps: []step{{arrive: first, calls: two}}}
	case atStop:
		return plan{letters: []letter{{first, 2}}, steps: []step{{arrive: first}}}
	case inChild:
		done := make(chan struct{}) // a host may have its subagents run beside the agent
		return plan{
			letters: []letter{{first, 0}},
			steps:   []step{{calls: []call{h.(parent).errand()}}, {after: done, calls: two[:1]}},
			errands: []step{{arrive: first, calls: two}, {reached: done}},
		}
	case always:
	}
	letters := []letter{{first, 1}, {second, 3}, {third, 5}} // an ack takes one more request
	if h == (gemini{}) {
		letters = []letter{{first, 1}, {second, 4}, {third, 4}} // it gets no mail after a tool
	}
	return plan{letters: letters, before: []string{first}, steps: []step{{arrive: second, calls: two}, {arrive: third}}}
}

// TestHosts is the table of `make hosts`: in each host and at each event the mail is
// in what the model is asked, once, and the agent acks it (HOOK-1, HOOK-3).
// Rules: NAME-4.1, SETUP-1.5
func TestHosts(t *testing.T) {
	installed(t)
	t.Parallel()
	all := new(table)
	t.Cleanup(all.print)
	for _, h := range agents() {
		t.Run(label(h), func(t *testing.T) {
			version := all.version(t, h)
			for _, e := range append(h.events(), event{name: "session", when: always}) {
				t.Run(e.name, func(t *testing.T) {
					row := all.add(t, h.name(), version, e.name)
					r := begin(t, h, e, planned(h, e))
					r.live(h, e)
					row.seen, row.acked = r.outcome()
					if err := r.judge(); err != nil {
						t.Error(err)
					}
				})
			}
		})
	}
}

// TestTableOfHostsCanFail sees to it that the table can fail: the text of a hook without
// --hook is plain, which Claude Code drops at this event.
func TestTableOfHostsCanFail(t *testing.T) {
	t.Parallel()
	h, e := claude{}, event{name: "PostToolBatch", when: atTool, like: "PostToolBatch"}
	r := begin(t, h, e, planned(h, e))
	settings := r.read(h.settings(r))
	plain := strings.ReplaceAll(settings, " --hook claude-code", "")
	if plain == settings {
		t.Fatalf("the settings have no --hook:\n%s", settings)
	}
	r.write(h.settings(r), plain)
	r.live(h, e)
	err := r.judge()
	if err == nil || !strings.Contains(err.Error(), "no request has") {
		t.Errorf("a hook that prints plain text is found to be: %v", err)
	}
}

// begin prepares a run: the host as its user has it, a subscription, the hook as
// `tundish init` puts it, and the mail that is there before.
func begin(t *testing.T, h agent, e event, p plan) *run {
	t.Helper()
	r := newRun(t, h)
	r.plan = p
	if h == (copilot{}) {
		r.permit = []string{"--allow-tool", "shell(tundish:*)"}
	}
	r.model.expected, r.model.steps, r.model.errands = len(p.letters), p.steps, p.errands
	r.model.deliver = r.deliver
	r.model.ack = func(item string) call {
		if e.when == always && h != (gaff{}) { // the shell knows the name of the agent
			return h.shell("tundish ack " + item)
		}
		return h.shell("tundish ack " + item + " --as " + who)
	}
	if e.plugin {
		h.(market).plug(r)
	}
	r.tundish("subscribe", "builds", "--as", who, "--queue", queue, "--consume", "on-ack")
	init := []string{"init", h.name(), "--as", who, "--allow", "--yes"}
	if e.when == always && slices.Contains(sleepers(), h) {
		init = append(init, "--wake", "--every", "3s") // a session with one prompt must end all the same
	}
	r.tundish(init...)
	if e.when != always {
		h.only(r, e)
	}
	for _, mail := range r.plan.before {
		r.deliver(mail)
	}
	return r
}

// live is one session.
func (r *run) live(h agent, e event) {
	r.record()
	r.execute(h.command(r, e))
	r.recorded(h, e)
}

// onlyHook leaves the hook at one event of a JSON file, or at those at which a
// subagent's life could run it.
func (r *run) onlyHook(path string, e event) {
	r.t.Helper()
	var settings map[string]any
	if err := json.Unmarshal([]byte(r.read(path)), &settings); err != nil {
		r.t.Fatal(err)
	}
	hooks, _ := settings["hooks"].(map[string]any)
	if hooks[e.like] == nil {
		r.t.Fatalf("init has put no hook at %s in %s", e.like, path)
	}
	put := object{}
	for _, name := range append([]string{e.name}, e.everywhere...) {
		put[name] = hooks[e.like]
	}
	settings["hooks"] = put
	r.writeJSON(path, settings)
}

// packageVersion is the version of a package that npm installed.
func packageVersion(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(need(t, path+"/package.json"))
	var found struct{ Version string }
	if err == nil {
		err = json.Unmarshal(text, &found)
	}
	if err != nil || found.Version == "" {
		t.Fatalf("%s has no version: %v", filepath.Base(path), err)
	}
	return found.Version
}
