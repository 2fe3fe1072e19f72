package settings

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// pluginFolder has the plugin, for both hosts.
const pluginFolder = "../../../../plugins/tundish"

// pluginHooks are the hooks of the plugin: those of init --wake, for the program on the
// PATH. If there is none, the first hook of a session tells the user, except in a
// container.
func pluginHooks(t *testing.T, host string) string {
	t.Helper()
	h, _ := Find(host)
	flags := []string{"--plugin", "--auto"}
	text, err := h.hookFile.editor.set(nil, Options{Command: h.Command("tundish", h.Name, flags...), Wake: On, WakeFlags: flags})
	if err != nil {
		t.Fatal(err)
	}
	const tells = `{ [ -e /.dockerenv ] || [ -e /run/.containerenv ] || [ \"$container\" ] || cat \"$CLAUDE_PLUGIN_ROOT/hooks/missing.json\"; exit 0; }`
	hooks := strings.ReplaceAll(string(text), `[ -x \"$0\" ] || `, "") // it would look in the session's folder
	return strings.Replace(hooks, "exit 0", tells, 1)
}

// The plugin's hooks are those of init, and are written only there.
// Rules: SETUP-10.1
func TestPluginHasTheHooksOfInit(t *testing.T) {
	for _, host := range []string{"claude-code", "codex"} {
		path := filepath.Join(pluginFolder, "hooks", host+".json")
		text, err := os.ReadFile(path)
		if want := pluginHooks(t, host); err != nil || string(text) != want {
			t.Errorf("%s has to be as follows (%v):\n%s", path, err, want)
		}
	}
}

// Without the program, the first hook of a session tells the user, the others print
// nothing, and none fails. In a container all are silent.
// Rules: SETUP-10.1
func TestPluginHooksDoNotFailWithoutTheProgram(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no shell")
	}
	root, err := filepath.Abs(pluginFolder)
	if err != nil {
		t.Fatal(err)
	}
	tools := t.TempDir() // the system's folders may hold tundish
	cat, err := exec.LookPath("cat")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(cat, filepath.Join(tools, "cat")); err != nil {
		t.Fatal(err)
	}
	for _, host := range []string{"claude-code", "codex"} {
		h, _ := Find(host)
		found, err := h.hookFile.editor.find([]byte(pluginHooks(t, host)))
		if err != nil {
			t.Fatal(err)
		}
		for _, sign := range []string{"none", ".dockerenv", ".containerenv", "container=podman"} {
			signs := t.TempDir() // in place of the root, since the test itself may run in a container
			if err := os.WriteFile(filepath.Join(signs, sign), nil, 0o600); err != nil {
				t.Fatal(err)
			}
			for i, at := range found {
				cmd := exec.Command("/bin/sh", "-c", strings.NewReplacer("-e /run/", "-e ", "-e /", "-e ").Replace(at.command))
				cmd.Dir, cmd.Env = signs, []string{"PATH=" + tools, "CLAUDE_PLUGIN_ROOT=" + root}
				if strings.Contains(sign, "=") {
					cmd.Env = append(cmd.Env, sign)
				}
				out, err := cmd.CombinedOutput()
				if told := strings.HasPrefix(string(out), `{"systemMessage":"`); err != nil || told != (i == 0 && sign == "none") || !told && len(out) > 0 {
					t.Errorf("%s at %s, hook %d, with %s: %v\n%s", host, at.event, i, sign, err, out)
				}
			}
		}
	}
}

// The report says which of a hook and the plugin delivers.
// Rules: SETUP-10.3
func TestReportSaysWhetherHookOrPluginDelivers(t *testing.T) {
	d := newDesk(t, "claude-code")
	d.write(t, []byte(`{"enabledPlugins": {"other@x": true, "tundish@x": true}}`))
	r := d.check(d.place, "")
	if r.Plugin != "tundish@x" || r.Subscriber != "claude-code" || !r.Wakes || r.Absent() {
		t.Errorf("with the plugin alone, the report is %+v", r)
	}
	applied(t, func() (*Change, error) { return d.plan(d.place, d.host.Command(program(t, d), "ann")) })
	if r = d.check(d.place, ""); r.Plugin != "" || r.Subscriber != "ann" || !strings.Contains(says(r, Note), "tundish@x leaves the mail to this hook") {
		t.Errorf("with a hook too, the report is %+v", r)
	}
	d.remove(t)
	d.write(t, []byte(`{"enabledPlugins": {"tundish@x": true}, "disableAllHooks": true}`))
	if r = d.check(d.place, ""); r.Delivers || !strings.Contains(says(r, Bad), "disableAllHooks") {
		t.Errorf("without hooks, the report is %+v", r)
	}
	d.write(t, []byte(`{"enabledPlugins": {"tundish@x": false}}`))
	if r = d.check(d.place, ""); !r.Absent() {
		t.Errorf("with the plugin switched off, the report is %+v", r)
	}
}

// Codex runs the hooks of a plugin only if it was told to trust them.
// Rules: SETUP-10.3
func TestPluginHooksNeedTheTrustOfCodex(t *testing.T) {
	d := newDesk(t, "codex")
	config := filepath.Join(filepath.Dir(d.path), "config.toml")
	hooks := filepath.Join(filepath.Dir(d.path), "plugins", "cache", "x", "tundish", "local", "hooks", "codex.json")
	text, plugged := pluginHooks(t, "codex"), "[plugins.\"tundish@x\"]\nenabled = true\n"
	if err := os.MkdirAll(filepath.Dir(hooks), 0o700); err != nil {
		t.Fatal(err)
	}
	put := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	put(hooks, text)
	put(config, plugged)
	if r := d.check(d.place, ""); r.Delivers || !strings.Contains(says(r, Bad), "Codex does not trust the hooks at SessionStart, ") {
		t.Errorf("without trust, the report is %+v", r)
	}
	found, err := d.host.hookFile.editor.find([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range found {
		plugged += fmt.Sprintf("[hooks.state.\"tundish@x:hooks/codex.json:%s:%d:%d\"]\ntrusted_hash = %q\n", snakeCase(at.event), at.entryIndex, at.handlerIndex, codexHash(at))
	}
	put(config, plugged)
	if r := d.check(d.place, ""); !strings.Contains(says(r, Good), "Codex trusts the hooks of the plugin") {
		t.Errorf("with trust, the report is %+v", r)
	}
	put(hooks, strings.ReplaceAll(text, `"timeout": 5`, `"timeout": 6`))
	if r := d.check(d.place, ""); !strings.Contains(says(r, Bad), "edited since") {
		t.Errorf("with other hooks, the report is %+v", r)
	}
}
