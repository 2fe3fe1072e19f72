package settings

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// program is something that a hook can run.
func program(t *testing.T, d desk) string {
	t.Helper()
	path := filepath.Join(d.place.Home, "bin", "tundish")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// says are the findings of a state, on a line each.
func says(r Report, state State) string {
	var b strings.Builder
	for _, f := range r.Findings {
		if f.State == state {
			fmt.Fprintf(&b, "%s; %s\n", f.What, f.Remedy)
		}
	}
	return b.String()
}

// Every host's hook is found in place after init, and each thing that
// would keep it from delivering is named with a remedy.
// Rules: SETUP-6.1
func TestCheckNamesEachFaultWithARemedy(t *testing.T) {
	for _, test := range []struct {
		host, name, says string
		plant            func(t *testing.T, d desk, text []byte) []byte
	}{
		{"claude-code", "an event is missing", "no hook of tundish at PostToolBatch", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.Replace(text, []byte("PostToolBatch"), []byte("PostToolUse"), 1)
		}},
		{"codex", "the program is gone", "which does not exist", func(t *testing.T, d desk, text []byte) []byte {
			if err := os.Remove(filepath.Join(d.place.Home, "bin", "tundish")); err != nil {
				t.Fatal(err)
			}
			return text
		}},
		{"gemini", "the program cannot be run", "which is not a program", func(t *testing.T, d desk, text []byte) []byte {
			if err := os.Chmod(filepath.Join(d.place.Home, "bin", "tundish"), 0o600); err != nil {
				t.Fatal(err)
			}
			return text
		}},
		{"cursor", "the program is not absolute", "PATH may not have", func(_ *testing.T, d desk, text []byte) []byte {
			return bytes.ReplaceAll(text, []byte(filepath.Join(d.place.Home, "bin")+"/"), nil)
		}},
		{"claude-code", "no time", "time limit 0", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.ReplaceAll(text, []byte(`"timeout": 5`), []byte(`"timeout": 0`))
		}},
		{"gemini", "seconds for milliseconds", "time limit 5", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.ReplaceAll(text, []byte(`"timeout": 5000`), []byte(`"timeout": 5`))
		}},
		{"copilot", "switched off", "disableAllHooks", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.Replace(text, []byte(`"version": 1`), []byte(`"version": 1, "disableAllHooks": true`), 1)
		}},
		{"gemini", "named as disabled", "hooksConfig.disabled", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.Replace(text, []byte(`{`), []byte(`{"hooksConfig": {"disabled": ["a", "tundish"]},`), 1)
		}},
		{"gemini", "hooks switched off", "hooksConfig.enabled", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.Replace(text, []byte(`{`), []byte(`{"hooksConfig": {"enabled": false},`), 1)
		}},
		{"gaff", "no folder is trusted", "in no folder yet", func(_ *testing.T, _ desk, text []byte) []byte { return text }},
		{"gaff", "time of a handler", "time limit 5", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.Replace(text, []byte("timeout_ms: 400"), []byte("timeout_ms: 5"), 1)
		}},
		{"claude-code", "two subscribers", "another hook for eve", func(_ *testing.T, _ desk, text []byte) []byte {
			return bytes.Replace(text, []byte("--as ann"), []byte("--as eve"), 1)
		}},
	} {
		t.Run(test.host+"/"+test.name, func(t *testing.T) {
			d := newDesk(t, test.host)
			if r := d.check(d.place, ""); r.InPlace || r.Delivers || !strings.Contains(says(r, Bad), "tundish init "+test.host) {
				t.Errorf("before init there is %+v", r)
			}
			words := d.host.Command(program(t, d), "ann")
			applied(t, func() (*Change, error) { return d.plan(d.place, words) })
			r := d.check(d.place, "ann")
			if !r.InPlace || r.Subscriber != "ann" || r.Binary != words[0] || !sameSet(r.Events, d.host.installed()) {
				t.Fatalf("after init there is %+v", r)
			}
			if needs := test.host == "codex" || test.host == "gaff"; r.Delivers == needs {
				t.Errorf("delivers is %t with %q", r.Delivers, says(r, Bad))
			}
			if r := d.check(d.place, "bob"); !r.InPlace || r.Subscriber != "bob" || !strings.Contains(says(r, Note), "start with TUNDISH_AS=bob") {
				t.Errorf("for another there is %+v", r)
			}
			d.write(t, test.plant(t, d, d.read(t)))
			r = d.check(d.place, "")
			if r.Delivers || !strings.Contains(says(r, Bad), test.says) {
				t.Errorf("%q is not in\n%s", test.says, says(r, Bad))
			}
			for _, f := range r.Findings {
				if f.State != Good && f.Remedy == "" {
					t.Errorf("%q has no remedy", f.What)
				}
			}
		})
	}
}

func sameSet(a, b []string) bool {
	a, b = slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))
	return slices.Equal(a, b)
}

// The hash is the one that Codex 0.171 was seen to compute for these
// hooks.
// Rules: SETUP-6.2
func TestHookHashEqualsTheOneOfCodex(t *testing.T) {
	const command = "/usr/bin/tundish pull --due --as a --hook codex"
	group := func(matcher, more string) string {
		return fmt.Sprintf(`[{%s"hooks": [{"type": "command", "command": %q%s}]}]`, matcher, command, more)
	}
	for _, test := range []struct{ event, array, hash string }{
		{"SessionStart", group("", `, "timeout": 5`), "cfd59c7feefc5878e255b0b50ddc12ee7b2bb7aac789aaf5104a6f3d95d14560"},
		{"SessionStart", group("", `, "timeout": 5, "additionalContextLimit": 500`), "a420ae33c936f1c230bb9ac02d3d482e5810e17941de1a7f8a5cd221643d0235"},
		{"UserPromptSubmit", group("", `, "timeout": 5`), "0f440d56b63e5aa266665dd8161de33047aa670ac30e70f3e73291a0190eac75"},
		{"UserPromptSubmit", group(`"matcher": "x", `, `, "timeout": 5`), "0f440d56b63e5aa266665dd8161de33047aa670ac30e70f3e73291a0190eac75"},
		{"PostToolUse", group(`"matcher": "Bash", `, `, "timeout": 5`), "d7cbb710339acc047b56d1aefc04b6110426e0b79eba1727b787819352865aab"},
		{"Stop", group(`"matcher": "x", `, `, "timeout": 5, "statusMessage": "m", "async": false, "additionalContextLimit": 500`),
			"36ab781069591b807472996f74a63744c4f817c8ca25bb7d1f8a59a3fd7d3657"},
	} {
		doc, err := edit.ParseJSON([]byte(fmt.Sprintf(`{"hooks": {%q: %s}}`, test.event, test.array)))
		if err != nil {
			t.Fatal(err)
		}
		editor, ok := codex().hookFile.editor.(jsonHooks)
		if !ok {
			t.Fatal("codex has another editor")
		}
		found, err := editor.list(doc)
		if err != nil || len(found) != 1 {
			t.Fatal(found, err)
		}
		if got := codexHash(found[0]); got != "sha256:"+test.hash {
			t.Errorf("%s %s has the hash %s", test.event, test.array, got)
		}
	}
}

// A hook of Codex is trusted, edited since, switched off, or held back
// with its project.
// Rules: SETUP-6.2
func TestCheckReportsWhetherCodexTrustsAHook(t *testing.T) {
	d := newDesk(t, "codex")
	words := d.host.Command(program(t, d), "ann")
	config := filepath.Join(d.place.Home, ".codex", "config.toml")
	trust := func(p Place, more string) {
		path := d.host.Path(p)
		file, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		found, err := d.host.hookFile.editor.find(file)
		if err != nil {
			t.Fatal(err)
		}
		text := more
		for _, h := range found {
			text += fmt.Sprintf("[hooks.state.%q]\ntrusted_hash = %q\n", fmt.Sprintf("%s:%s:%d:%d", path, snakeCase(h.event), h.entryIndex, h.handlerIndex), codexHash(h))
		}
		if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range []Place{d.place, {Home: d.place.Home, Folder: d.place.Folder, Getenv: d.place.Getenv, Project: true}} {
		applied(t, func() (*Change, error) { return d.plan(p, words) })
		trust(p, fmt.Sprintf("[projects.%q]\ntrust_level = \"trusted\"\n", p.Folder))
		if r := d.check(p, ""); !r.Delivers || !strings.Contains(says(r, Good), "trusts the hooks") {
			t.Errorf("trusted, and yet %+v", r)
		}
		trust(p, "[features]\nhooks = false\n")
		if r := d.check(p, ""); r.Delivers || !strings.Contains(says(r, Bad), "features.hooks") {
			t.Errorf("switched off, and yet %+v", r)
		}
		trust(p, "")
		if r := d.check(p, ""); r.Delivers != !p.Project {
			t.Errorf("without the project's trust, delivers is %t", r.Delivers)
		}
		applied(t, func() (*Change, error) { return d.plan(p, d.host.Command(words[0], "bob")) })
		if r := d.check(p, ""); r.Delivers || strings.Count(says(r, Bad), "which were edited since") != 1 ||
			!strings.Contains(says(r, Bad), "the hooks at "+strings.Join(d.host.HookEvents(), ", ")+", which") {
			t.Errorf("edited, and yet %+v", r)
		}
		if err := os.WriteFile(config, []byte("a = [\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := d.check(p, ""); r.Delivers || !strings.Contains(says(r, Bad), "is not TOML") {
			t.Errorf("a broken configuration gives %+v", r)
		}
		if err := os.Remove(config); err != nil {
			t.Fatal(err)
		}
	}
}

// Where the files of a host are.
// Rules: SETUP-1.1
func TestEachHostsFilesAreFound(t *testing.T) {
	moved := map[string]string{
		"CLAUDE_CONFIG_DIR": "/c", "CODEX_HOME": "/x", "GEMINI_CLI_HOME": "/g", "XDG_CONFIG_HOME": "/cfg", "COPILOT_HOME": "relative",
		"PI_CODING_AGENT_DIR": "/agent",
	}
	for _, test := range []struct{ host, user, project, moved string }{
		{"claude-code", "/h/.claude/settings.json", "/p/.claude/settings.json", "/c/settings.json"},
		{"codex", "/h/.codex/hooks.json", "/p/.codex/hooks.json", "/x/hooks.json"},
		{"gemini", "/h/.gemini/settings.json", "/p/.gemini/settings.json", "/g/.gemini/settings.json"},
		{"opencode", "/h/.config/opencode/plugins/tundish.js", "/p/.opencode/plugins/tundish.js", "/cfg/opencode/plugins/tundish.js"},
		{"gaff", "/h/.config/gaff/handlers.yml", "", "/h/.config/gaff/handlers.yml"},
		{"cursor", "/h/.cursor/hooks.json", "/p/.cursor/hooks.json", "/h/.cursor/hooks.json"},
		{"copilot", "/h/.copilot/hooks/tundish.json", "/p/.github/hooks/tundish.json", "/h/.copilot/hooks/tundish.json"},
		{"pi", "/h/.pi/agent/extensions/tundish.js", "/p/.pi/extensions/tundish.js", "/agent/extensions/tundish.js"},
	} {
		h, _ := Find(test.host)
		none := func(string) string { return "" }
		for want, p := range map[string]Place{
			test.user:  {Home: "/h", Folder: "/p", Getenv: none},
			test.moved: {Home: "/h", Folder: "/p", Getenv: func(name string) string { return moved[name] }},
		} {
			if got := h.Path(p); got != want {
				t.Errorf("%s has %s, want %s", test.host, got, want)
			}
		}
		if got := h.Path(Place{Home: "/h", Folder: "/p", Project: true, Getenv: none}); got != test.project {
			t.Errorf("%s has %s in a project, want %s", test.host, got, test.project)
		}
	}
	d := newDesk(t, "gaff")
	d.place.Project = true
	if _, err := d.plan(d.place, d.words("ann")); err == nil || !strings.Contains(err.Error(), "--project") {
		t.Errorf("gaff in a project: %v", err)
	}
}

// What Codex writes into its configuration is read in every spelling.
// Rules: SETUP-6.2
func TestCodexConfigIsReadInEverySpelling(t *testing.T) {
	path := filepath.Join(t.TempDir(), "config.toml")
	text := "\ufeff# mine\r\nmodel = \"gpt\" # the one\n" + `
numbers = [ 1, 2.5, # three
  [true], {a = 1979-05-27 07:32:00Z}, ]
long = """
[not.a.table]
"""
[features]
hooks = true
[hooks.state."/home/ann/.codex/hooks.json:stop:0:0"]
trusted_hash = "sha256:1"
enabled = false
[hooks.state]
"/x" = { trusted_hash = "sha256:2", enabled = true }
"/\u00e9".trusted_hash = 'sha256:3'
[ projects . "/home/ann/a b" ]
trust_level="trusted"
[[hooks.Stop]]
[[hooks.Stop.hooks]]
command = "x"
[[hooks.Stop]]
z = 1`
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := readCodexConfig(path)
	if err != nil {
		t.Fatal(err)
	}
	state, off := got.Hooks.State, got.Hooks.State["/home/ann/.codex/hooks.json:stop:0:0"]
	if len(state) != 3 || off.Hash != "sha256:1" || off.Enabled == nil || *off.Enabled || state["/x"].Hash != "sha256:2" || state["/é"].Hash != "sha256:3" ||
		got.Features.Hooks == nil || !*got.Features.Hooks || got.Projects["/home/ann/a b"].Trust != "trusted" {
		t.Errorf("read %+v", got)
	}
}
