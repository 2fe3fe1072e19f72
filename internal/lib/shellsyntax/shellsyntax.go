// Package shellsyntax finds shell syntax in a command that will run without a shell (SURE-3).
package shellsyntax

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Warning returns a warning about the first argument that only a shell would understand, or "". words
// are the program and its arguments. A command that starts a shell with -c gets none.
func Warning(words []string) string {
	if len(words) < 2 || startsShell(words) {
		return ""
	}
	syntax := regexp.MustCompile("^([0-9&]?>|<|\\||&&?$|;$|~/|`)|\\$(\\(|\\{?[A-Z_]{2})")
	at := slices.IndexFunc(words[1:], syntax.MatchString)
	if at < 0 {
		return ""
	}
	return fmt.Sprintf("%s runs without a shell, so it gets %q as an argument, just as it is written; put the command into a script",
		domain.Shorten(words[0]), domain.Shorten(words[at+1]))
}

// startsShell reports whether the words hand one script to a shell, which then understands the syntax.
func startsShell(words []string) bool {
	program := strings.TrimSuffix(strings.ToLower(path.Base(strings.ReplaceAll(words[0], `\`, "/"))), ".exe")
	if slices.Contains([]string{"cmd", "powershell", "pwsh"}, program) {
		return true
	}
	hasScript := len(words) == 3 && strings.HasPrefix(words[1], "-") && strings.HasSuffix(words[1], "c")
	return hasScript && strings.HasSuffix(program, "sh")
}
