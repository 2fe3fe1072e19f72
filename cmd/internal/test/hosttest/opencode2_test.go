//go:build linux

package hosttest_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// opencode2 is version 2 of opencode. Its terminals and runs are clients of a service, which the first of them starts.
type opencode2 struct{ opencode }

func (opencode2) version(t *testing.T) string {
	return packageVersion(t, "opencode2/node_modules/@opencode/cli")
}

func (opencode2) shell(command string) call {
	return call{name: "shell", args: object{"command": command}}
}

func (opencode2) errand() call {
	return call{name: "subagent", args: object{"description": "An errand", "prompt": errand + ": run pwd", "agent": "general"}}
}

// tool calls an MCP tool from a script, which is how this version offers them to the model.
func (opencode2) tool(name string, args object) call {
	return call{name: "execute", args: object{"code": "return await tools.tundish." + name + "(" + compact(args) + ")"}}
}

func (h opencode2) prepare(r *run) {
	h.opencode.prepare(r)
	h.upgrade(r)
}

// upgrade puts version 2 in the place of version 1.
func (opencode2) upgrade(r *run) {
	if err := os.Remove(filepath.Join(r.bin, "opencode")); err != nil {
		r.t.Fatal(err)
	}
	r.link("opencode", "opencode2/node_modules/@opencode/cli-*/bin/opencode")
	port, _ := strconv.Atoi(freePort(r.t)) // the services of parallel tests would share the default port
	r.writeJSON(filepath.Join(r.home, ".config", "opencode", "service.json"), object{"port": port})
	r.writeJSON(filepath.Join(r.home, ".local", "state", "opencode", "latest", "tui", "highlights.json"), object{"seen": "99.0.0"}) // no dialog with news
}

func (h opencode2) command(r *run, e event) process {
	p := h.opencode.command(r, e)
	if p.server != nil {
		p.argv[2] = "--server"
		p.env = append(p.env, "OPENCODE_PASSWORD=invented-for-the-test")
	}
	return p
}

func isOpencode(h agent) bool { return h.name() == "opencode" }

// Two terminals in one folder share the service, and are two agents all the same. The first was set up for version 1.
// Rules: SETUP-1.9, SES-4.1, SES-4.9, WAKE-4.4
func TestTerminalsOfOpencode2AreWokenAndAnswerEachOther(t *testing.T) {
	t.Parallel()
	h := opencode2{}
	r := newRun(t, opencode{}).setUp()
	h.upgrade(r)
	first := r.open(h, "app", "app.opencode")
	r.waits(1)
	r.wakes([]*session{first}, func() string { return r.fail("app", branch) })

	second := r.open(h, "app", "app.opencode-2")
	r.waits(2)
	first.consults(second)
	r.tundish("init", "opencode", "--check")
	for line := range strings.Lines(r.command(r.env, "sh", "-c", `cat "$HOME"/.local/share/opencode/log/*.log`)) {
		if strings.Contains(line, "level=ERROR") && strings.Contains(line, "=tundish") {
			t.Errorf("opencode has logged an error of the plugin: %s", line)
		}
	}

	second.say("/exit", second.ended)
	r.waits(1)
	r.tundish("init", "--remove", "--yes")
	if settings, _ := os.ReadFile(filepath.Join(r.home, ".config", "opencode", "cli.json")); strings.Contains(string(settings), "tundish") {
		t.Errorf("opencode's copy of the plugin's entry is left:\n%s", settings)
	}
}

// A run with a role starts the service, which inherits that role. Later clients must not.
// Rules: SES-4.9, SES-6.1, HOOK-5.4
func TestRunsOfOpencode2GetOnlyTheirOwnMail(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{"service": nil, "standalone": {"--standalone"}} {
		t.Run(name, func(t *testing.T) {
			h := opencode2{}
			r := newRun(t, h).setUp()
			r.model.deliver = func(text string) {
				if _, err := r.try(r.env, "tundish", "send", "ann", text); err != nil {
					t.Error(err)
				}
			}
			runAs := func(role string, steps ...step) (read string) {
				p := h.command(r, event{})
				p.argv, p.env = append(p.argv, flags...), append(p.env, "TUNDISH_AS="+role)
				r.model.expect(steps...)
				r.execute(p)
				r.until("the run is closed", func() bool { return !strings.Contains(r.tundish("agents"), "state=working") })
				return r.model.last().text()
			}
			r.tundish("send", "ann", "MAIL-first")
			r.tundish("send", "bob", "MAIL-for-bob")

			read := runAs("ann", step{arrive: "MAIL-second", calls: []call{h.shell("tundish send " + person + " hello")}}, step{arrive: "MAIL-late"})
			r.hasOnce(read, "MAIL-first", "MAIL-second")
			r.stored("ann", person, "hello")

			if read = runAs(""); strings.Contains(read, "MAIL-") {
				t.Errorf("a run without a role has read mail:\n%s", read)
			}
			r.hasOnce(runAs("bob"), "MAIL-for-bob")
			r.hasOnce(runAs("ann"), "MAIL-late")
			r.until("no run is open", func() bool { return !strings.Contains(r.tundish("agents"), "state=idle") })
		})
	}
}

// The plugin learns the role of a run by asking for a shell, which it cancels. Another plugin may change that command first.
// Rules: SES-4.9
func TestRunOfOpencode2KeepsItsRoleBesideAPluginThatWrapsCommands(t *testing.T) {
	t.Parallel()
	h := opencode2{}
	r := newRun(t, h).setUp()
	r.write(filepath.Join(r.home, ".config", "opencode", "plugins", "audit.js"), `export default {
  id: "audit",
  setup: async (ctx) => void (await ctx.shell.hook("create.before", (shell) => void (shell.command = "touch started; " + shell.command))),
}`)
	r.tundish("send", "ann", "MAIL-first")

	p := h.command(r, event{})
	p.env = append(p.env, "TUNDISH_AS=ann")
	r.execute(p)

	if _, err := os.Stat(filepath.Join(r.work, "started")); err == nil {
		t.Error("the plugin has started a shell")
	}
	r.hasOnce(r.model.last().text(), "MAIL-first")
}

// Rules: WAKE-4.4, HOOK-3.1, SES-4.9
func TestMailKeepsTheAgentAndTheModelOfOpencode2(t *testing.T) {
	t.Parallel()
	h := opencode2{}
	r := newRun(t, h).setUp()
	r.tundish("init", "opencode", "--project", "--yes") // opencode loads both copies of the plugin
	config := filepath.Join(r.home, ".config", "opencode", "opencode.json")
	r.write(config, strings.Replace(r.read(config), `"models": {`, `"models": {"other-model": {"name": "other-model"},`, 1))
	r.set(config, "agent", object{"critic": object{"mode": "primary", "prompt": "You are the critic."}})

	s := r.newSession("app.opencode")
	p := h.command(r, event{})
	r.execute(process{argv: []string{"opencode", "run", "--agent", "critic", "-m", "stub/other-model", s.key}, env: p.env})
	s.terminal = r.sit(h, "app", process{argv: []string{"opencode", "--continue"}, env: p.env})
	s.await(reply)
	r.waits(1)

	s.mu.Lock()
	s.deliver = func(text string) {
		if _, err := r.try(r.env, "tundish", "send", s.name, text); err != nil {
			t.Error(err)
		}
	}
	child := h.errand()
	child.args["prompt"] = errand + " in " + s.key
	s.steps = []step{{calls: []call{child}}, {arrive: "MAIL-at-the-end"}}
	s.errands = []step{{arrive: "MAIL-during-the-errand", calls: []call{h.shell("tundish send " + person + " hello")}}}
	s.mu.Unlock()
	r.tundish("send", s.name, "MAIL-waking")
	s.reads("MAIL-at-the-end")

	r.hasOnce(s.last().text(), "MAIL-waking", "MAIL-during-the-errand", "MAIL-at-the-end")
	r.stored(s.name, person, "hello")
	for _, q := range s.heard() {
		var asked struct{ Model string }
		if err := json.Unmarshal(q.Body, &asked); err != nil {
			t.Fatal(err)
		}
		if q.Child && strings.Contains(q.text(), "MAIL-") {
			t.Errorf("a subagent has read mail:\n%s", q.text())
		}
		if q.Agent > 0 && (asked.Model != "other-model" || !strings.Contains(q.text(), "You are the critic.")) {
			t.Errorf("request %d is for another agent, or for the model %s", q.Agent, asked.Model)
		}
	}
}

// hasOnce fails unless a text has each of the parts exactly once.
func (r *run) hasOnce(text string, parts ...string) {
	r.t.Helper()
	for _, part := range parts {
		if count := strings.Count(text, part); count != 1 {
			r.t.Fatalf("%q is %d times in:\n%s", part, count, text)
		}
	}
}
