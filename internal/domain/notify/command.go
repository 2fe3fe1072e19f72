package notify

import (
	"slices"
	"strings"
)

// HasUnexpandedVariable reports whether a command uses $TUNDISH_TEXT where nothing expands it. The
// variable is expanded only inside a script, as after sh -c. An argument that consists of the
// variable alone is not a script, and a shell passes it on unchanged (NOTIFY-5).
func HasUnexpandedVariable(command []string) bool {
	for i, word := range command {
		for _, variable := range []string{"$TUNDISH_TEXT", "${TUNDISH_TEXT}"} {
			if strings.Contains(word, variable) && (!hasScript(command[:i+1]) || strings.Trim(word, `"`) == variable) {
				return true
			}
		}
	}
	return false
}

// hasScript reports whether the words run a shell with the option -c, or env with -S. Both expand
// variables.
func hasScript(words []string) bool {
	shells := []string{"sh", "ash", "bash", "dash", "ksh", "mksh", "zsh", "fish", "csh", "tcsh"}
	option := ""
	for _, word := range words {
		flags, _, _ := strings.Cut(word, " ")
		switch name := programName(word); {
		case option != "" && strings.HasPrefix(flags, "-") && strings.Contains(flags, option):
			return true
		case slices.Contains(shells, name):
			option = "c"
		case name == "env":
			option = "S"
		}
	}
	return false
}

// UsesScriptEditor reports whether a command notifies through AppleScript, which macOS attributes
// to Script Editor.
func UsesScriptEditor(command []string) bool {
	line := strings.Join(command, " ")
	return strings.Contains(line, "osascript") && strings.Contains(line, "display notification")
}

func programName(path string) string {
	return strings.TrimSuffix(path[strings.LastIndexAny(path, `/\`)+1:], ".exe")
}
