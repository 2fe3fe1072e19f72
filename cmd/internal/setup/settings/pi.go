package settings

import (
	_ "embed" // for the extensions
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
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
		versions: versionRange{folderVariable: piFolderVariable, needs: []need{
			{since: "1.2.0", without: "it does not tell tundish when a woken session begins to work", forWaking: true},
			{since: "0.87.0", without: "it does not tell tundish when a turn ends"},
		}},
		checkSwitches: checkPiSwitches,
	}.withScript(script{text: piExtensionText, sums: []string{
		"3e897d3da4539a2919b20f989c9c1c74f041af401c44fd9168a952b81ebf4b9b",
	}})
}

// checkPiSwitches checks the list extensions in pi's settings. A project's list applies only to the
// project's extensions.
func checkPiSwitches(p Place, wakes bool) (found []Finding) {
	check := func(extension, consequence string) {
		folder := filepath.Dir(filepath.Dir(extension))
		file := filepath.Join(folder, "settings.json")
		if entry := piExcludingEntry(listIn(file, "extensions"), p.Home, folder, extension); entry != "" {
			what := entry + " in the list extensions of " + file + " turns " + filepath.Base(extension) + " off, so that " + consequence
			found = append(found, bad(what, "turn it on with pi config"))
		}
	}
	check(pi().Path(p), "no mail arrives")
	if wakes {
		check(pi().wakeFiles[0].path(p.ForUser()), "mail wakes no session")
	}
	return found
}

// piExcludingEntry returns the entry that keeps pi from loading an extension below folder, or "".
// Whatever their order, -PATH wins over +PATH, which wins over !PATTERN.
func piExcludingEntry(entries []string, home, folder, extension string) (excluding string) {
	below, _ := filepath.Rel(folder, extension) // both are absolute
	paths := []string{filepath.ToSlash(below), filepath.ToSlash(extension)}

	included := false
	for _, entry := range slices.DeleteFunc(entries, func(entry string) bool { return entry == "" }) {
		sign, operand := entry[0], filepath.ToSlash(entry[1:])
		if rest, ok := strings.CutPrefix(operand, "~/"); ok {
			operand = filepath.ToSlash(home) + "/" + rest
		}

		namesIt := slices.Contains(paths, strings.TrimPrefix(operand, "./"))
		switch {
		case sign == '-' && namesIt:
			return entry
		case sign == '+' && namesIt:
			included = true
		case sign == '!' && slices.ContainsFunc(append(paths, filepath.Base(extension)), globMatcher(operand)):
			excluding = entry
		}
	}

	if included {
		return ""
	}
	return excluding
}

// globMatcher returns a function that matches a path against a pattern with *, **, ?, [a-z] and {a,b}.
// A malformed pattern matches nothing.
func globMatcher(pattern string) func(path string) bool {
	expression := strings.NewReplacer(
		`\*\*/`, `(.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`, `\[!`, `[^`, `\[`, `[`, `\]`, `]`, `\{`, `(`, `,`, `|`, `\}`, `)`,
	).Replace(regexp.QuoteMeta(pattern))
	return func(path string) bool {
		matches, _ := regexp.MatchString("^(?:"+expression+")$", path)
		return matches
	}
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
