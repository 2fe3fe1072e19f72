package agent

import (
	"path/filepath"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// claudeCode is Claude Code: settings.json, with comments it does not read.
//
// It drops plain text at most events and takes the envelope at all of them; at
// Stop it makes the turn go on. It runs UserPromptSubmit as well when a background
// agent ends.
func claudeCode() Host {
	return Host{
		Name: "claude-code", Title: "Claude Code", Proven: true, MaxBytes: Budget, Stdin: true, ReportsSubagents: true, Start: "claude", Environment: "CLAUDE_ENV_FILE",
		Sessions: claudeSessions(),
		Events: []Event{
			{Name: "SessionStart", Form: Envelope, Opens: true, Hooked: true},
			{Name: "UserPromptSubmit", Form: Envelope, Hooked: true},
			{Name: "PreToolUse", Form: Envelope},
			{Name: "PostToolUse", Form: Envelope},
			{Name: "PostToolBatch", Form: Envelope, Hooked: true},
			{Name: "SubagentStart", Form: Envelope, Child: true},
			{Name: "SubagentStop", Form: Envelope, Child: true, Continues: true},
			{Name: "Stop", Form: Envelope, Continues: true, Hooked: true},
		},
		WakeEvents: []string{"SessionStart", "UserPromptSubmit", "Stop", "StopFailure"},
		rearm:      []string{"UserPromptSubmit", "StopFailure"},
		end:        "SessionEnd",
		project:    claudeProject,
		access:     claudeAccess(),
		memory:     ownMemory("CLAUDE_CONFIG_DIR", ".claude", "rules/tundish.md"),
		wide:       true,

		file:  location{project: ".claude/settings.json", variable: "CLAUDE_CONFIG_DIR", folder: ".claude", name: "settings.json"},
		watch: func(p Place, _ string, _ []hook) []Finding { return claudeHooksOff(p) },
		plugins: plugins{
			enabled: claudePlugin, remove: "claude plugin uninstall",
			watch: func(p Place, _ string) []Finding { return claudeHooksOff(p) },
		},
		woken: `when mail wakes a session, the screen only says "Stop hook feedback"; the agent reads the mail`,
	}.withHooks(jsonHooks{groups: true, typed: true, rewake: true, direct: win.Is})
}

// claudeFiles returns the user's, the project's and the local settings. Later ones win.
func claudeFiles(p Place) []string {
	return []string{
		filepath.Join(p.folder("CLAUDE_CONFIG_DIR", ".claude"), "settings.json"),
		filepath.Join(p.Folder, ".claude", "settings.json"),
		filepath.Join(p.Folder, ".claude", "settings.local.json"),
	}
}

func claudeHooksOff(p Place) []Finding {
	if value, path := lastSetting(claudeFiles(p), "disableAllHooks"); value == "true" {
		return disabled(path, "disableAllHooks")
	}
	return nil
}
