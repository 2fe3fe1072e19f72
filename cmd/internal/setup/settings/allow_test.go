package settings

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func applyAll(t *testing.T, changes []*Change, err error) (changed bool) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range changes {
		changed = changed || !c.IsEmpty()
		if err := c.Apply(); err != nil {
			t.Fatal(err)
		}
	}
	return changed
}

// allow is init --wake --allow without a name.
func (d desk) allow(t *testing.T, in Inbox) (changed bool) {
	t.Helper()
	changes, err := d.host.PlanInstall(d.place, d.waking().options(d.words("")))
	if err == nil {
		changes, err = d.host.PlanAllow(d.place, in, changes)
	}
	return applyAll(t, changes, err)
}

func (d desk) removeAll(t *testing.T) {
	t.Helper()
	changes, err := d.host.PlanRemoval(d.place)
	applyAll(t, changes, err)
}

func (d desk) put(t *testing.T, path, text string) {
	t.Helper()
	d.path = filepath.Join(d.place.Home, path)
	if err := os.MkdirAll(filepath.Dir(d.path), 0o700); err != nil {
		t.Fatal(err)
	}
	d.write(t, []byte(text))
}

// Rules: SES-1.4, SES-16.3
func TestAllowAndRemoveLeaveTheBytes(t *testing.T) {
	files := samples(t, "claude-code")
	files["own rules"] = []byte(`{"permissions": {"allow": ["Bash(tundish ack:*)"]}, "sandbox": { }}`)
	files["repeated keys"] = []byte(`{"hooks": {}, "permissions": 1, "hooks": {"Stop": 1, "Stop": []}, "permissions": {"allow": [ ]}}`)
	files["UTF-16"] = []byte("\xff\xfe{\x00\"\x00\xe4\x00\"\x00:\x001\x00}\x00")
	files["Latin-1"] = []byte("{\"name\": \"J\xf6rg\"}")
	for name, before := range files {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t, "claude-code")
			if before != nil {
				d.write(t, before)
			}
			d.allow(t, Inbox{Flags: []string{"--db", "/old/t.db"}})
			in := Inbox{Folder: "/mail"}
			if d.allow(t, in); d.allow(t, in) {
				t.Error("a second run changes something")
			}
			text, wide := decodeUTF16(d.read(t))
			if found := d.host.Obstacles(d.place, in, ""); len(found) > 0 || bytes.Contains(text, []byte("/old/")) || wide != (name == "UTF-16") {
				t.Errorf("%v in\n%s", found, text)
			}
			d.removeAll(t)
			d.same(t, before)
		})
	}
}

// Rules: SES-1.4
func TestRemoveKeepsTheRulesOfTheUser(t *testing.T) {
	d := newDesk(t, "claude-code")
	d.init(t, "")
	d.write(t, bytes.Replace(d.read(t), []byte("{"), []byte(`{"permissions": {"allow": ["Bash(tundish ack:*)"]},`), 1))
	d.allow(t, Inbox{Folder: "/mail"})
	d.write(t, bytes.Replace(d.read(t), []byte(`"/mail"`), []byte(`"/mail", "/cache"`), 1))
	d.removeAll(t)
	const want = `{"permissions":{"allow":["Bash(tundishack:*)"]},"sandbox":{"filesystem":{"allowWrite":["/cache"]}}}`
	if got := strings.Join(strings.Fields(string(d.read(t))), ""); got != want {
		t.Errorf("the file is %s", got)
	}
}

// Rules: SES-3.2
func TestSettingsThatStopAnAnswerAreFound(t *testing.T) {
	const local, policy = "project/.claude/settings.local.json", ".gemini/policies/mine.toml"
	for _, c := range []struct{ host, file, text, want string }{
		{"claude-code", local, `{"permissions": {"deny": ["Bash(tundish:*)"]}}`, "permissions.deny"},
		{"claude-code", local, `{"permissions": {"deny": ["Bash(tundish purge *)", "Read(*)"]}}`, ""},
		{"claude-code", "project/.claude/settings.json", `{"permissions": {"ask": ["Bash"]}}`, "permissions.ask"},
		{"claude-code", local, `{"sandbox": {"enabled": true}}`, ""},
		{"claude-code", local, `{"sandbox": {"enabled": true, "filesystem": {"denyWrite": ["/mail"]}}}`, "denyWrite"},
		{"claude-code", ".claude/settings.json", `{"permissions": {"allow": ["Bash"]}, "sandbox": {"enabled": true}}`, "allowWrite lacks /mail"},
		{"codex", "project/.codex/config.toml", `model = "m"`, ""},
		{"codex", "project/.codex/config.toml", `sandbox_workspace_write.writable_roots = ["/ma"]`, "lacks /mail"},
		{"codex", ".codex/config.toml", `sandbox_mode = "read-only"`, "no MCP tools"},
		{"gemini", policy, "[[rule]]\ntoolName = 'run_shell_command'\ndecision = 'ask_user'\npriority = 200", "ask_user"},
		{"gemini", policy, "[[rule]]\ncommandPrefix = ['rm']\ndecision = 'deny'\npriority = 200", ""},
	} {
		d := newDesk(t, c.host)
		in := Inbox{Binary: program(t, d), Folder: "/mail"}
		if found := d.host.Obstacles(d.place, in, ""); len(found) != 1 || found[0].State != Note || found[0].Remedy != "run tundish init "+c.host+" --allow" {
			t.Errorf("%s without --allow: %v", c.host, found)
		}
		d.allow(t, in)
		d.put(t, c.file, c.text)
		if got := says(Report{Findings: d.host.Obstacles(d.place, in, "")}, Bad); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("with %s: %q, want %q", c.text, got, c.want)
		}
	}
}

// Rules: SES-2.1
func TestProjectKeepsTheRootsOfTheUser(t *testing.T) {
	d := newDesk(t, "codex")
	d.put(t, ".codex/config.toml", `sandbox_workspace_write.writable_roots = ["/cache"]`)
	d.place.Project = true
	d.allow(t, Inbox{Folder: "/mail"})
	config, err := readCodexConfig(codexSettings(d.place))
	if err != nil || !slices.Equal(config.Sandbox.Roots, []string{"/cache", "/mail"}) || d.allow(t, Inbox{Folder: "/mail"}) {
		t.Errorf("the roots are %q (%v), or a second run changes them", config.Sandbox.Roots, err)
	}
}
