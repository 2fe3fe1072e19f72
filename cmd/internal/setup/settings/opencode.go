package settings

import (
	_ "embed" // for the plugins
	"os"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// opencode describes the settings of opencode. One plugin pulls the mail. A second one wakes sessions; it is
// a plugin of the terminal interface, because only that knows which session is on the screen. Both
// serve opencode 1 and 2, but version 2 loads their parts for the terminal through the companion.
func opencode() Settings {
	inUserFolder := func(name string) location {
		return location{variable: "XDG_CONFIG_HOME", folder: ".config", name: "opencode/" + name}
	}
	hooks := inUserFolder("plugins/tundish.js")
	hooks.project, hooks.inSubfolder = ".opencode/plugins/tundish.js", true
	terminal := inUserFolder("plugins/tundish-tui/tui.js")
	terminal.project = ".opencode/plugins/tundish-tui/tui.js"
	waiter := script{host: "opencode", text: opencodeWakeText, sums: []string{
		"ba248d7d0efea57c3b7c3c62ee16c22aa1e6a561d17c5fb8dd1257f4ac145528",
		"dc5702b7e0a89eed9647d02c8b096b371101f5a7e219e0031db0d153138da75c",
		"41f34482427204fd8bbaa52625b95b105cfbee0a6d286ee664cd42cce931fbae",
		"19edd7e88c57f05974d7ccab809957eaec8faf456664eb6125f0450d2a8f055d",
		"b9355198845facbb1040244649836ba206ae2677e102a6fcfbee0d805f8049f4",
		"b0cb5dd6788f4281df8511cc8ae9ee1558ccf7360ce2738265f114b692f91eb0",
	}}

	return Settings{
		Host: host.Opencode(), Start: "opencode",
		hookFile:  managedFile{location: hooks},
		companion: &companion{managedFile: managedFile{location: terminal, editor: fixedScript{opencodeTerminalText}}, since: "2.0.0"},
		wakeFiles: []managedFile{
			{location: inUserFolder("tundish-wake.js"), editor: waiter},
			{location: inUserFolder("cli.json"), editor: jsonListEntry{"plugins", "./tundish-wake.js"}, isHostsCopy: true},
			{location: inUserFolder("tui.json"), editor: jsonListEntry{"plugin", "./tundish-wake.js"}},
		},
		instructions: instructionFiles{paths: opencodeInstructionPaths, limits: opencodeInstructionLimits},
		versions: versionRange{needs: []need{
			{since: "2.0.19", lostIn: "2.0.0", without: "its plugins cannot tell its sessions apart, so mail may reach the wrong one"},
			{since: "1.3.6", without: "its terminal interface loads no plugins, so mail wakes no session", forWaking: true},
			{since: "1.3.4", without: "it cannot load the current version of tundish's plugin", preventsHarm: true},
		}},
		checkSwitches: checkOpencodeSwitches,
		manualSteps: func(Place) []string {
			return []string{"with a plugin there, opencode 1 installs @opencode-ai/plugin beside it when it starts first, which needs the network"}
		},
	}.withScript(script{text: opencodePluginText, sums: []string{
		"65b496ef51b77e25eed45018257a6b8e2f6e5398f3071cd7e5693ca47ac701b8",
		"b1f094ae6e709db45ab1647a0603751793ad910a57b33e2467d4b8a127124079",
		"4e0e20b61d97bc5cb94616cca491ce74c62ec5cfedf381a458b56710e3e308f4",
		"806e85037f64e3900b1d83a9b673e1a5b5a27fb6a3b77a7f4ba2f0b162a4ee43",
		"889b4f4efbf16c7986c48fd37128bd2dcb0e0143501404f76c8c08b16e23e517",
		"fecd3fc0bb1e0f18ea0a02e9a612b4222dbd8ccb4a8ebab445f0e9830eda8705",
		"59571bd5d762d9dcd99c2439ce2c0dc8cebb9d30c7524752d125c2d58b2322b5",
		"26846bfe135e8722d3f8b672577f1ae302dbd93ca0ba6eb301dc0976a67e258d",
	}})
}

func checkOpencodeSwitches(p Place, wakes bool) []Finding {
	found := checkDisableVariable(p, "OPENCODE_PURE")
	files := []string{
		filepath.Join(opencode().userFolder(p), "tui.json"),
		filepath.Join(p.Folder, "tui.json"),
		filepath.Join(p.Folder, ".opencode", "tui.json"),
		filepath.Join(p.folder("XDG_STATE_HOME", ".local/state"), "opencode", "kv.json"), // what the user chose on the screen
	}
	if enabled, file := lastSetting(files, "plugin_enabled", "tundish-wake"); wakes && enabled == "false" {
		found = append(found, bad("plugin_enabled in "+file+" turns tundish-wake off, so that mail wakes no session", "set it to true"))
	}

	// opencode 2 turns a plugin off with an entry in a list.
	user := opencode().userFolder(p)
	for _, plugin := range []struct{ file, entry string }{
		{filepath.Join(user, "opencode.json"), "-tundish"},
		{filepath.Join(user, "opencode.jsonc"), "-tundish"},
		{filepath.Join(user, "cli.json"), "-tundish-tui"},
	} {
		if !p.Project && slices.Contains(listIn(plugin.file, "plugins"), plugin.entry) {
			found = append(found, bad("plugins in "+plugin.file+" has "+plugin.entry+", so that sessions get no mail", "take it out of the list"))
		}
	}
	return found
}

//go:embed opencode_plugin.js
var opencodePluginText string

//go:embed opencode_tui.js
var opencodeTerminalText string

//go:embed opencode_wake.js
var opencodeWakeText string

// opencodeInstructionPaths returns the paths of opencode's AGENTS.md and Claude Code's CLAUDE.md,
// normally in that order. If only CLAUDE.md exists and opencode is allowed to fall back to it,
// CLAUDE.md comes first, because creating AGENTS.md would stop opencode from reading it.
func opencodeInstructionPaths(p Place) []string {
	files := []string{filepath.Join(p.folder("XDG_CONFIG_HOME", ".config"), "opencode", "AGENTS.md"), filepath.Join(p.Home, ".claude", "CLAUDE.md")}
	_, ownErr := os.Stat(files[0])
	_, borrowedErr := os.Stat(files[1])
	onlyBorrowedExists := ownErr != nil && borrowedErr == nil
	mayBorrow := p.Getenv("OPENCODE_DISABLE_CLAUDE_CODE") == "" && p.Getenv("OPENCODE_DISABLE_CLAUDE_CODE_PROMPT") == ""
	if onlyBorrowedExists && mayBorrow {
		slices.Reverse(files)
	}
	return files
}

// opencodeInstructionLimits returns a note if the instructions are in CLAUDE.md, which only version 1 reads (SES-19.7).
func opencodeInstructionLimits(p Place, path string) []Finding {
	own := filepath.Join(opencode().userFolder(p), "AGENTS.md")
	if path == own {
		return nil
	}
	return []Finding{{Note, "opencode 2 does not read " + path, "if you use that version, create " + own + " as a copy of it"}}
}
