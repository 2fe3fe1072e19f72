package settings

import (
	"path/filepath"

	"github.com/tundish-go/tundish/internal/host"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/internal/setup/edit"
)

// claudeCode describes the settings of Claude Code. Its hooks are in settings.json, which may have no comments.
func claudeCode() Settings {
	return Settings{
		Host: host.ClaudeCode(), Start: "claude",
		hookFile: managedFile{
			location:   location{project: ".claude/settings.json", variable: "CLAUDE_CONFIG_DIR", folder: ".claude", name: "settings.json"},
			readsUTF16: true,
		},
		wakeEvents:   []string{"SessionStart", "UserPromptSubmit", "Stop", "StopFailure"},
		rearmEvents:  []string{"UserPromptSubmit", "StopFailure"},
		permissions:  claudePermissions(),
		instructions: ownInstructionFile("CLAUDE_CONFIG_DIR", ".claude", "rules/tundish.md"),
		plugin: pluginSupport{
			enabledID: claudePluginID, removeCommand: "claude plugin uninstall", mayUseGitBash: true,
			checkHooksEnabled: func(p Place, _ string) []Finding { return checkClaudeSwitch(p) },
		},
		checkHooksEnabled: func(p Place, _ string, _ []hook) []Finding { return checkClaudeSwitch(p) },
		wakeScreenNote:    `when mail wakes a session, the screen only says "Stop hook feedback"; the agent reads the mail`,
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

func checkClaudeSwitch(p Place) []Finding {
	if value, path := lastSetting(claudeFiles(p), "disableAllHooks"); value == "true" {
		return checkDisableSetting(path, "disableAllHooks")
	}
	return nil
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
