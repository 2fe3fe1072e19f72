package settings

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// gaff describes the settings of gaff. It reads only the user's handlers.yml, which is below the home folder
// whatever the environment says.
func gaff() Settings {
	return Settings{
		Host: host.Gaff(), Start: "claude", runsInsideAnother: true,
		hookFile:          managedFile{location: location{folder: ".config/gaff", name: "handlers.yml"}, editor: gaffHandlers{}, private: true},
		pullArgs:          gaffCommands().pullArgs,
		timeLimit:         timeLimit{recommended: "400 ms", shortest: 200, longest: 2000},
		checkHooksEnabled: checkGaffConsent,
		manualSteps: func(Place) []string {
			return []string{
				"gaff runs handlers only in folders that you allow; in the folder where you start the agent: gaff trust",
				"and once in each project, to register gaff itself with the agent: gaff init",
			}
		},
	}
}

// gaffCommands returns the builder of gaff's hook commands. It limits a pull to less than the
// handler's max_bytes, because the heading that gaff adds counts toward max_bytes too.
func gaffCommands() hookCommands {
	return hookCommands{host: "gaff", pullArgs: []string{"--max-bytes", "2900"}}
}

func gaffFolder(p Place) string { return filepath.Join(p.Home, ".config", "gaff") }

// gaffStop is the event at which the agent ends its turn.
const gaffStop = "stop"

// gaffWorkEvents returns the events during a turn, which are all but gaffStop.
func gaffWorkEvents() []string { return []string{"session_start", "prompt", "tool_batch"} }

func gaffEvents() []string { return append(gaffWorkEvents(), gaffStop) }

// checkGaffConsent checks what gaff needs besides the handlers: a separate handler for stop, a file that
// only the user can read, trust in the folder, and gaff's own hooks in the agent's settings.
func checkGaffConsent(p Place, path string, found []hook) []Finding {
	findings := checkGaffStopHandler(p, path, found)
	if info, err := os.Stat(path); err == nil && win.Shared(info.Mode()) {
		findings = append(findings, bad(path+" may be read or written by others, and gaff refuses it then", "chmod 600 "+shell.Quote(path)))
	}
	trusted := filepath.Join(gaffFolder(p), "trusted")
	text, _ := os.ReadFile(trusted)
	folders := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	switch {
	case slices.ContainsFunc(withResolvedPath(p.Folder), func(spelled string) bool { return slices.Contains(folders, spelled) }):
		findings = append(findings, good("gaff may run handlers in "+p.Folder))
	case len(folders) == 0:
		findings = append(findings, bad("gaff may run handlers in no folder yet, says "+trusted, "run gaff trust where you start the agent"))
	default:
		findings = append(findings, unknown("whether gaff may run handlers where you start the agent: not in "+p.Folder, "run gaff trust there"))
	}
	return append(findings, checkGaffRegistered(p))
}

// checkGaffStopHandler reports a handler that is registered both for stop and for other events.
// gaff runs a handler only if it has counted new tool calls or prompts since that handler last ran.
// The other events use up that count, so gaff would skip the handler at stop.
func checkGaffStopHandler(p Place, path string, found []hook) []Finding {
	for _, stop := range found {
		for _, installed := range found {
			if stop.event == gaffStop && installed.event != gaffStop && installed.entryIndex == stop.entryIndex {
				what := fmt.Sprintf("the handler at %s:%d has stop among other events, so that gaff passes it over at stop, which needs one of its own", path, stop.line)
				return []Finding{bad(what, repairRemedy("gaff", p, stop.words, ""))}
			}
		}
	}
	return nil
}

// checkGaffRegistered looks for gaff's own hooks in the settings of Claude Code, where "gaff init"
// writes them.
func checkGaffRegistered(p Place) Finding {
	for _, file := range []string{
		filepath.Join(p.Folder, ".claude", "settings.local.json"), filepath.Join(p.Folder, ".claude", "settings.json"),
		filepath.Join(p.folder("CLAUDE_CONFIG_DIR", ".claude"), "settings.json"),
	} {
		if text, err := os.ReadFile(file); err == nil && bytes.Contains(text, []byte("gaff hook")) {
			return good("gaff is registered in " + file)
		}
	}
	return unknown("whether gaff is registered with an agent: not in the settings of Claude Code", "run gaff init in the project")
}
