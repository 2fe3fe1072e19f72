package agent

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
		WakeEvents: []string{"SessionStart", "Stop"},

		file:  location{project: ".claude/settings.json", variable: "CLAUDE_CONFIG_DIR", folder: ".claude", name: "settings.json"},
		watch: func(_ Place, path string, _ []hook) []Finding { return disabled(path, "disableAllHooks") },
		plugins: plugins{
			enabled: claudePlugin, remove: "claude plugin uninstall",
			watch: func(p Place, _ string) []Finding { return disabled(claudeCode().Path(p), "disableAllHooks") },
		},
		woken: `when mail wakes a session, the screen only says "Stop hook feedback"; the agent reads the mail`,
	}.withHooks(jsonHooks{groups: true, typed: true, rewake: true})
}
