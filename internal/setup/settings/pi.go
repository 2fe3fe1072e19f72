package settings

import (
	_ "embed" // for the extensions
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/internal/host"
)

//go:embed pi_extension.js
var piExtensionText string

//go:embed pi_wake.js
var piWakeText string

const (
	piFolderVariable = "PI_CODING_AGENT_DIR"
	piFolder         = ".pi/agent"
)

// pi describes the settings of pi. One extension pulls the mail, and a second one wakes sessions. pi loads
// every file in its folder of extensions, so none of the user's settings has to change.
func pi() Settings {
	inUserFolder := func(name string) location { return location{variable: piFolderVariable, folder: piFolder, name: name} }
	hooks := inUserFolder("extensions/tundish.js")
	hooks.project, hooks.inSubfolder = ".pi/extensions/tundish.js", true
	waiter := script{host: "pi", text: piWakeText, sums: []string{
		"c1772e2fd688f065bfad02b710e49e24d7e331740d6e7342055e79c938cb11f3",
	}}

	return Settings{
		Host: host.Pi(), Start: "pi",
		hookFile:     managedFile{location: hooks},
		wakeFiles:    []managedFile{{location: inUserFolder("extensions/tundish-wake.js"), editor: waiter}},
		permissions:  permissionRules{byHand: "pi asks for no permissions, so its agents can already answer"},
		instructions: instructionFiles{paths: piInstructionPaths},
		limits:       piLimits,
	}.withScript(script{text: piExtensionText, sums: []string{
		"3e897d3da4539a2919b20f989c9c1c74f041af401c44fd9168a952b81ebf4b9b",
	}})
}

func piLimits(p Place) []string {
	limits := []string{
		"pi -p and --mode rpc are never woken, and get mail only with a role",
		"if a turn of pi fails, tundish neither repeats its mail nor tells you",
	}
	if p.Project {
		limits = append(limits, "pi loads a project's extension only once you have trusted the project")
	}
	return limits
}

// piInstructionPaths returns the files of instructions that exist, of which pi reads only the first. Without
// any, it returns AGENTS.md.
func piInstructionPaths(p Place) (paths []string) {
	folder := p.folder(piFolderVariable, piFolder)
	var seen []fs.FileInfo // if the file system ignores case, two names may be the same file
	for _, name := range []string{"AGENTS.override.md", "AGENTS.md", "AGENTS.MD", "CLAUDE.md", "CLAUDE.MD"} {
		path := filepath.Join(folder, name)
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		if !slices.ContainsFunc(seen, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
			paths, seen = append(paths, path), append(seen, info)
		}
	}
	if paths == nil {
		return []string{filepath.Join(folder, "AGENTS.md")}
	}
	return paths
}
