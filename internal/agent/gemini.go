package agent

import "slices"

// gemini is Gemini CLI: settings.json, with comments. It does not show whether a
// subagent called a tool.
func gemini() Host {
	return Host{
		Name: "gemini", Title: "Gemini CLI", Proven: true, MaxBytes: Budget, Stdin: true, Start: "gemini",
		Sessions: geminiSessions(),
		Events: []Event{
			{Name: "SessionStart", Form: Envelope, Hooked: true},
			{Name: "BeforeAgent", Form: Envelope, Hooked: true},
			{Name: "AfterTool", Form: Envelope, Hooked: true},
			{Name: "AfterAgent", Form: Deny, Continues: true, Hooked: true},
		},
		file:    location{project: ".gemini/settings.json", variable: "GEMINI_CLI_HOME", name: ".gemini/settings.json"},
		watch:   watchGemini,
		project: geminiProject,
		access:  geminiAccess(),
		memory:  memory{files: geminiMemory},
	}.withHooks(jsonHooks{groups: true, typed: true, named: true, milliseconds: true})
}

// watchGemini looks at the switches that Gemini CLI has for hooks.
func watchGemini(p Place, _ string, _ []hook) []Finding {
	files := gemini().paths(p)
	if value, path := lastSetting(files, "hooksConfig", "enabled"); value == "false" {
		return []Finding{bad("hooksConfig.enabled in "+path+" is false, so that no hook runs", "set it to true")}
	}
	for _, path := range files {
		if slices.Contains(listIn(path, "hooksConfig", "disabled"), "tundish") {
			return []Finding{bad("hooksConfig.disabled in "+path+" names tundish", "take it out of the list")}
		}
	}
	return nil
}
