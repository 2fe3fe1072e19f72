package notify

import (
	"slices"
	"strings"
)

// The variables that the command gets (NOTIFY-4).
const (
	TextVariable = "TUNDISH_TEXT"
	LinkVariable = "TUNDISH_LINK"
)

// UnexpandedVariable returns $TUNDISH_TEXT or $TUNDISH_LINK if a command uses it where nothing expands it, and
// otherwise "". A variable is expanded only inside a script, as after sh -c. An argument that consists of the
// variable alone is not a script, and a shell passes it on unchanged (NOTIFY-5).
func UnexpandedVariable(command []string) string {
	for i, word := range command {
		for _, name := range []string{TextVariable, LinkVariable} {
			for _, variable := range []string{"$" + name, "${" + name + "}"} {
				if strings.Contains(word, variable) && (!hasScript(command[:i+1]) || strings.Trim(word, `"`) == variable) {
					return "$" + name
				}
			}
		}
	}
	return ""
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
