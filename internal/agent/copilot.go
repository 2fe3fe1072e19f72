package agent

import (
	_ "embed" // for the extension
	"runtime"
)

//go:embed copilot_wake.mjs
var copilotWakeText string

// copilot is GitHub Copilot CLI. It names the event on standard input only for hooks
// configured under other names than these, so each command has --event. Its sessionStart
// is at the first prompt. A notification with text becomes a prompt of its own.
func copilot() Host {
	shells := []string{"bash", "powershell", "command"}
	if runtime.GOOS == "windows" {
		shells = []string{"powershell", "bash", "command"}
	}
	return Host{
		Name: "copilot", Title: "GitHub Copilot CLI", Proven: true, MaxBytes: Budget, Stdin: true, Start: "copilot",
		Sessions: copilotSessions(),
		Events: []Event{
			{Name: "sessionStart", Form: Addition, Hooked: true},
			{Name: "userPromptSubmitted", Form: Addition, Hooked: true},
			{Name: "preToolUse", Form: Addition},
			{Name: "postToolUse", Form: Addition, Hooked: true},
			{Name: "notification", Form: Addition, Continues: true},
			{Name: "agentStop", Form: Block, Continues: true, Hooked: true},
		},
		optional: "userPromptSubmitted",
		file:     location{project: ".github/hooks/tundish.json", variable: "COPILOT_HOME", folder: ".copilot", name: "hooks/tundish.json"},
		watch:    func(_ Place, path string, _ []hook) []Finding { return disabled(path, "disableAllHooks") },
		access:   access{byHand: "Copilot can only allow all of tundish: copilot --allow-tool 'shell(tundish:*)'"},
		memory:   ownMemory("COPILOT_HOME", ".copilot", "instructions/tundish.instructions.md"),
		wakeFiles: []Host{
			copilotFile("extensions/tundish/extension.mjs").withScript(script{text: copilotWakeText, waits: true, sums: []string{
				"d28b92b5cee1c4e5f3a1bf9176c0bcf7587b72dc4cc1b6aeb3c07769064471ed",
			}}),
			copilotSettings(),
		},
	}.withHooks(jsonHooks{version: true, typed: true, event: true, command: shells, timeout: "timeoutSec"})
}

// copilotSettings allows extensions, which are experimental in Copilot.
func copilotSettings() Host {
	h := copilotFile("settings.json")
	h.editor = setting{"experimental"}
	return h
}

// copilotFile is a file in the user's folder of Copilot that is needed to wake idle
// sessions.
func copilotFile(name string) Host {
	return Host{
		Name: "copilot", Title: "GitHub Copilot CLI", Events: []Event{{Name: "mail", Hooked: true}},
		file: location{variable: "COPILOT_HOME", folder: ".copilot", name: name},
	}
}
