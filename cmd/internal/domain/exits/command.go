package exits

import (
	"slices"
	"strings"
)

// ExpectsJobInArguments reports whether a command has a placeholder, as for xargs or find, that nothing will replace
// (WORK-2.4).
func ExpectsJobInArguments(command []string) bool {
	line := strings.Join(command, " ")
	isReplacer := func(word string) bool { return slices.Contains([]string{"xargs", "parallel", "-exec"}, word) }
	words := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(" \n/|;&(", r) })
	return strings.Contains(line, "{}") && !slices.ContainsFunc(words, isReplacer)
}
