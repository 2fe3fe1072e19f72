package settings

import (
	_ "embed" // for the extension
	"runtime"

	"github.com/tundish-go/tundish/internal/host"
)

//go:embed copilot_wake.mjs
var copilotWakeText string

// copilot describes the settings of GitHub Copilot CLI. Its hooks are in a file that is only for tundish.
// An extension wakes its sessions, and extensions need the setting "experimental".
func copilot() Settings {
	shells := []string{"bash", "powershell", "command"}
	if runtime.GOOS == "windows" {
		shells = []string{"powershell", "bash", "command"}
	}
	inUserFolder := func(name string) location { return location{variable: "COPILOT_HOME", folder: ".copilot", name: name} }
	hooks := inUserFolder("hooks/tundish.json")
	hooks.project, hooks.inSubfolder = ".github/hooks/tundish.json", true
	extension := script{host: "copilot", text: copilotWakeText, sums: []string{
		"d28b92b5cee1c4e5f3a1bf9176c0bcf7587b72dc4cc1b6aeb3c07769064471ed",
	}}

	return Settings{
		Host: host.Copilot(), Start: "copilot",
		hookFile: managedFile{location: hooks},
		wakeFiles: []managedFile{
			{location: inUserFolder("extensions/tundish/extension.mjs"), editor: extension},
			{location: inUserFolder("settings.json"), editor: jsonFlag{"experimental"}},
		},
		optionalEvent:     "userPromptSubmitted",
		permissions:       permissionRules{byHand: "Copilot can only allow all of tundish: copilot --allow-tool 'shell(tundish:*)'"},
		instructions:      ownInstructionFile("COPILOT_HOME", ".copilot", "instructions/tundish.instructions.md"),
		checkHooksEnabled: func(_ Place, path string, _ []hook) []Finding { return checkDisableSetting(path, "disableAllHooks") },
	}.withJSONHooks(jsonHooks{version: true, typed: true, needsEventFlag: true, commandKeys: shells, timeoutKey: "timeoutSec"})
}
