package notify

import (
	"slices"
	"strings"
)

// BareVariable reports whether a command has $TUNDISH_TEXT where no shell replaces it: before any
// shell's name, or as an argument of its own, which a shell passes to its script as it is (NOTIFY-5).
func BareVariable(command []string) bool {
	shells := []string{"sh", "ash", "bash", "dash", "ksh", "mksh", "zsh", "fish", "csh", "tcsh", "env"} // env -S replaces ${NAME}
	afterShell := false
	for _, word := range command {
		for _, variable := range []string{"$TUNDISH_TEXT", "${TUNDISH_TEXT}"} {
			if strings.Contains(word, variable) && (!afterShell || strings.Trim(word, `"`) == variable) {
				return true
			}
		}
		afterShell = afterShell || slices.Contains(shells, programName(word))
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
