package settings

import (
	_ "embed" // for the extension
	"path/filepath"
	"runtime"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/host"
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
		optionalEvent: "userPromptSubmitted",
		permissions:   permissionRules{byHand: "Copilot can only allow all of tundish: copilot --allow-tool 'shell(tundish:*)'"},
		instructions:  ownInstructionFile("COPILOT_HOME", ".copilot", "instructions/tundish.instructions.md"),
		versions:      versionRange{needs: []need{{since: "1.0.65", preventsHarm: true, without: "it drops the mail that arrives with a prompt"}}},
		checkSwitches: checkCopilotSwitches,
	}.withJSONHooks(jsonHooks{version: true, typed: true, needsEventFlag: true, commandKeys: shells, timeoutKey: "timeoutSec"})
}

func checkCopilotSwitches(p Place, wakes bool) []Finding {
	user := filepath.Join(p.folder("COPILOT_HOME", ".copilot"), "settings.json")
	project := filepath.Join(p.Folder, ".github", "copilot")
	files := []string{filepath.Join(project, "settings.json"), filepath.Join(project, "settings.local.json")}

	found := slices.Concat(
		checkDisableSetting([]string{copilot().Path(p)}, "disableAllHooks", "set it to false"),
		checkDisableSetting(files, "disableAllHooks", "set it to false"),
	)
	if value, _ := lastSetting([]string{user}, "disableAllHooks"); value == "true" { // copilot -p 1.0.102 ignores it there, against its help
		found = append(found, unknown("whether hooks run, because disableAllHooks in "+user+" is true", "set it to false"))
	}
	if len(listIn(user, "disabledHooks")) > 0 { // its entries are hashes
		found = append(found, unknown("whether disabledHooks in "+user+" lists a hook of tundish", "start copilot and type /plugins"))
	}

	if !wakes {
		return found
	}
	if mode, _ := lastSetting([]string{user}, "extensions", "mode"); mode == `"disabled"` {
		found = append(found, bad("extensions.mode in "+user+" is disabled, so that mail wakes no session", "set it to load_only"))
	}
	if slices.Contains(listIn(user, "extensions", "disabledExtensions"), "user:tundish") {
		found = append(found, bad("extensions.disabledExtensions in "+user+" names tundish, so that mail wakes no session", "take it out of the list"))
	}
	return found
}
