package settings

import (
	"path/filepath"
	"strings"
	"testing"
)

// Rules: SETUP-6.10
func TestSettingsThatTurnHooksOffAreFound(t *testing.T) {
	system := Place{root: "system"}
	claude := system.systemFolder("/etc/claude-code", "/Library/Application Support/ClaudeCode", `C:\Program Files\ClaudeCode`)
	managed, required := claude+"/managed-settings.json", filepath.Join(codexSystemFolder(system), "requirements.toml")
	const pi = ".pi/agent/settings.json"

	for _, c := range []struct{ host, file, text, want string }{
		{"claude-code", managed, `{"disableAllHooks": true}`, "disableAllHooks"},
		{"claude-code", managed, `{"allowManagedHooksOnly": true}`, "allowManagedHooksOnly"},
		{"claude-code", ".claude/remote-settings.json", `{"allowManagedHooksOnly": true}`, "allowManagedHooksOnly"},
		{"claude-code", claude + "/managed-settings.d/a.json", `{"strictPluginOnlyCustomization": ["hooks"]}`, "only the hooks of plugins"},
		{"claude-code", managed, `{"strictPluginOnlyCustomization": ["skills"]}`, ""},
		{"claude-code", "project/.claude/settings.json", `{"allowManagedHooksOnly": true}`, ""},
		{"claude-code", "project/.claude/settings.json", `{"env": {"CLAUDE_CODE_SIMPLE": "1"}}`, "env.CLAUDE_CODE_SIMPLE"},
		{"claude-code", "$CLAUDE_CODE_SAFE_MODE", "1", "CLAUDE_CODE_SAFE_MODE"},
		{"claude-code", "$CLAUDE_CODE_SAFE_MODE", "0", ""},
		{"codex", ".codex/config.toml", "features.codex_hooks = false", "features.codex_hooks"},
		{"codex", "project/.codex/config.toml", "features.hooks = false", ""}, // the project is not trusted
		{"codex", required, "features.hooks = false", "requirements.toml is false"},
		{"codex", required, "allow_managed_hooks_only = true", "allow_managed_hooks_only"},
		{"gemini", ".gemini/trustedFolders.json", `{"HOME": "TRUST_FOLDER", "HOME/project": "DO_NOT_TRUST"}`, "distrusts"},
		{"gemini", ".gemini/trustedFolders.json", `{"HOME": "DO_NOT_TRUST", "HOME/project": "TRUST_FOLDER"}`, ""},
		{"copilot", "project/.github/copilot/settings.json", `{"disableAllHooks": true}`, "disableAllHooks"},
		{"copilot", ".copilot/settings.json", `{"extensions": {"mode": "disabled"}}`, "extensions.mode"},
		{"copilot", ".copilot/settings.json", `{"extensions": {"disabledExtensions": ["user:tundish"]}}`, "disabledExtensions"},
		{"opencode", "$OPENCODE_PURE", "true", "OPENCODE_PURE"},
		{"opencode", ".local/state/opencode/kv.json", `{"plugin_enabled": {"tundish-wake": false}}`, "plugin_enabled"},
		{"opencode", ".config/opencode/opencode.json", `{"plugins": ["-tundish"]}`, "has -tundish,"},
		{"opencode", ".config/opencode/cli.json", `{"plugins": ["-tundish-tui"]}`, "has -tundish-tui"},
		{"opencode", ".config/opencode/cli.json", `{"plugins": ["-other", "./tundish-wake.js"]}`, ""},
		{"pi", pi, `{"extensions": ["", "-./extensions/tundish.js", "+extensions/tundish.js"]}`, "no mail arrives"},
		{"pi", pi, `{"extensions": ["-~/.pi/agent/extensions/tundish-wake.js"]}`, "wakes no session"},
		{"pi", pi, `{"extensions": ["!**/tundish.{js,ts}"]}`, "no mail arrives"},
		{"pi", pi, `{"extensions": ["+extensions/tundish.js", "!tundish.js"]}`, ""},
		{"pi", pi, `{"extensions": ["-tundish.js", "!other*", "![", "extensions/tundish.js"]}`, ""},
		{"pi", "project/.pi/settings.json", `{"extensions": ["!*"]}`, ""},
	} {
		if strings.Contains(c.file, ":") {
			continue // the system's folders on Windows cannot be moved below another
		}
		d := newDesk(t, c.host)
		d.place.root = filepath.Join(d.place.Home, "system")
		if variable, ok := strings.CutPrefix(c.file, "$"); ok {
			d.place.Getenv = func(name string) string { return map[string]string{variable: c.text}[name] }
		} else {
			d.put(t, c.file, strings.ReplaceAll(c.text, "HOME", filepath.ToSlash(d.place.Home)))
		}
		if got := says(Report{Findings: d.host.checkSwitches(d.place, true)}, Bad); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s with %s in %s: %q, want %q", c.host, c.text, c.file, got, c.want)
		}
	}
}

// Rules: SETUP-6.10
func TestOnlyLocalSettingsTurnTheUsersHooksOnAgain(t *testing.T) {
	for file, staysOff := range map[string]bool{"settings.json": true, "settings.local.json": false} {
		d := newDesk(t, "claude-code")
		d.put(t, ".claude/settings.json", `{"disableAllHooks": true}`)
		d.put(t, "project/.claude/"+file, `{"disableAllHooks": false}`)
		if found := d.host.checkSwitches(d.place, true); (found != nil) != staysOff {
			t.Errorf("with false in the project's %s: %v", file, found)
		}
	}
}

// Rules: SETUP-6.7
func TestVersionsOutsideTheRangeAreFound(t *testing.T) {
	for _, c := range []struct {
		host, version string
		wakes         bool
		want          string
	}{
		{"pi", "0.74.2", false, "upgrade it to 0.87.0"},
		{"pi", "0.74.2", true, "upgrade it to 1.2.0"},
		{"pi", "0.87.0", false, ""},
		{"pi", "1.10.0", true, ""},
		{"pi", "", true, ""},
		{"codex", "0.148.0", true, "lacks codex queue"},
		{"codex", "0.148.0", false, ""},
		{"codex", "0.0.0", true, ""},
		{"claude-code", "2.1.99", false, "2.1.99 is too old"},
		{"opencode", "1.3.3", false, "upgrade it to 1.3.4"},
		{"opencode", "1.3.4", false, ""},
		{"opencode", "1.19.6", true, ""},
		{"opencode", "2.0.0", false, "upgrade it to 2.0.19"},
		{"opencode", "2.0.19", true, ""},
	} {
		h, _ := Find(c.host)
		got := ""
		for _, f := range h.versions.check(h.Title, c.version, c.wakes) {
			got += f.What + "; " + f.Remedy
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s %s: %q, want %q", c.host, c.version, got, c.want)
		}
	}
}
