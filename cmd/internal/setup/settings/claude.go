package settings

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// claudeCode describes the settings of Claude Code. Its hooks are in settings.json, which may have no comments.
func claudeCode() Settings {
	return Settings{
		Host: host.ClaudeCode(), Start: "claude",
		hookFile: managedFile{
			location:   location{project: ".claude/settings.json", variable: "CLAUDE_CONFIG_DIR", folder: ".claude", name: "settings.json"},
			readsUTF16: true,
		},
		wakeEvents:    []string{"SessionStart", "UserPromptSubmit", "Stop", "StopFailure"},
		rearmEvents:   []string{"UserPromptSubmit", "StopFailure"},
		permissions:   claudePermissions(),
		instructions:  ownInstructionFile("CLAUDE_CONFIG_DIR", ".claude", "rules/tundish.md"),
		plugin:        pluginSupport{enabledID: claudePluginID, removeCommand: "claude plugin uninstall", mayUseGitBash: true},
		checkSwitches: checkClaudeSwitches,
		versions: versionRange{needs: []need{{
			since: "2.1.163", preventsHarm: true,
			without: "it drops some mail, and may ignore a settings file that has tundish's hooks, including your deny rules",
		}}},
	}.withJSONHooks(jsonHooks{groups: true, typed: true, rewake: true, direct: win.Is})
}

// claudeFiles returns the user's, the project's and the local settings. Later ones win.
func claudeFiles(p Place) []string {
	return []string{
		filepath.Join(p.folder("CLAUDE_CONFIG_DIR", ".claude"), "settings.json"),
		filepath.Join(p.Folder, ".claude", "settings.json"),
		filepath.Join(p.Folder, ".claude", "settings.local.json"),
	}
}

// claudeManagedFiles returns the administrator's settings, which win over claudeFiles. Later ones win. The
// last is Claude Code's copy of those that the organization sets on the server.
func claudeManagedFiles(p Place) []string {
	folder := p.systemFolder("/etc/claude-code", "/Library/Application Support/ClaudeCode", `C:\Program Files\ClaudeCode`)
	fragments, _ := filepath.Glob(filepath.Join(folder, "managed-settings.d", "*.json"))
	files := append([]string{filepath.Join(folder, "managed-settings.json")}, fragments...)
	if p.Getenv("ANTHROPIC_BASE_URL") != "" { // with another server, it ignores the copy
		return files
	}
	return append(files, filepath.Join(p.folder("CLAUDE_CONFIG_DIR", ".claude"), "remote-settings.json"))
}

func checkClaudeSwitches(p Place, _ bool) (found []Finding) {
	managed := claudeManagedFiles(p)
	if value, _ := lastSetting(managed, "disableAllHooks"); value != "" {
		found = checkDisableSetting(managed, "disableAllHooks", askAdministrator)
	} else {
		files := claudeFiles(p)
		if shared, _ := lastSetting(files[1:2], "disableAllHooks"); shared != "true" {
			files = slices.Delete(files, 1, 2) // a project's shared file can turn hooks off, but not on again
		}
		found = checkDisableSetting(files, "disableAllHooks", "set it to false")
	}

	// The administrator's own plugins are exempt from the next setting, and all plugins from the one after it.
	plugin := claudePluginID(p)
	if isManaged, _ := lastSetting(managed, "enabledPlugins", plugin); isManaged != "true" {
		found = append(found, checkDisableSetting(managed, "allowManagedHooksOnly", askAdministrator)...)
	}
	const pluginsOnly = "strictPluginOnlyCustomization"
	value, file := lastSetting(managed, pluginsOnly)
	if plugin == "" && (value == "true" || slices.Contains(listIn(file, pluginsOnly), "hooks")) {
		found = append(found, bad(pluginsOnly+" in "+file+" lets only the hooks of plugins run", "install tundish's plugin; see tundish docs hosts"))
	}

	for _, variable := range []string{"CLAUDE_CODE_SIMPLE", "CLAUDE_CODE_SAFE_MODE"} {
		found = append(found, checkDisableVariable(p, variable)...)
		if value, file := lastSetting(append(claudeFiles(p), managed...), "env", variable); isOn(strings.Trim(value, `"`)) {
			found = append(found, bad("env."+variable+" in "+file+" is set, so that no hook runs", "take it out"))
		}
	}
	return found
}

// claudePluginID returns the ID of tundish's plugin if Claude Code has it enabled, or "". The project's
// settings override the user's, and may switch a plugin off.
func claudePluginID(p Place) (enabled string) {
	for _, path := range claudeFiles(p) {
		for _, plugin := range edit.Items(edit.Member(readJSON(path), "enabledPlugins")) {
			switch {
			case !isPlugin(plugin.Name()):
			case edit.Raw(plugin.Value) == "true":
				enabled = plugin.Name()
			case enabled == plugin.Name():
				enabled = ""
			}
		}
	}
	return enabled
}
