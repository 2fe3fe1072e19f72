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

// Warning returns what [Problem] finds, with its remedy, or "".
func Warning(words []string) string {
	problem := Problem(words)
	if problem == "" {
		return ""
	}
	return problem + "; put the command into a script"
}

// Problem describes the first argument that only a shell would understand, or returns "". words are the
// program and its arguments. The script of a shell or another interpreter is no problem.
func Problem(words []string) string {
	if len(words) < 2 || slices.Contains([]string{"cmd", "powershell", "pwsh"}, programName(words[0])) {
		return ""
	}
	for at := 1; at < len(words); at++ {
		if isShellSyntax(words[at]) && !scriptFollows(words[:at]) {
			return fmt.Sprintf("%s runs without a shell, so it gets %q as an argument, just as it is written",
				domain.Shorten(words[0]), domain.Shorten(words[at]))
		}
	}
	return ""
}

// isShellSyntax reports whether an argument has an operator or an expansion. In the middle of a word, an operator
// counts only after a plain name or path, because options' values, addresses and JSON have those characters too.
// ">=" is a comparison, as in a version bound, and never a redirection.
func isShellSyntax(word string) bool {
	const (
		leadingOperator  = `^([0-9&]?>([^=]|$)|<[^>]*$|\||&$)`
		trailingOperator = `^\S*(\||&&)$|^[^=\s]*;$` // a list of settings may end in a semicolon
		operatorInWord   = `^[\pL\pN_./-]+(\||>([^=]|$)|&&|;[^=]*$)`
		home             = `^~(/|$)`
		expansion        = "^`" + `|\$(\(|\{?[A-Z_]{2})|(^|=)\$\{?[a-z]`
	)
	patterns := []string{leadingOperator, trailingOperator, operatorInWord, home, expansion}
	return regexp.MustCompile(strings.Join(patterns, "|")).MatchString(word)
}

// scriptFollows reports whether the words end with the option after which an interpreter takes its script.
// The interpreter may have other options, and may be started by a program such as env or timeout.
func scriptFollows(words []string) bool {
	last := len(words) - 1
	option := words[last]
	if !strings.HasPrefix(option, "-") || strings.HasPrefix(option, "--") {
		return false
	}
	return slices.ContainsFunc(words[:last], func(word string) bool {
		program := programName(word)
		if slices.Contains([]string{"perl", "ruby", "node"}, program) {
			return strings.HasSuffix(option, "e")
		}
		return (strings.HasSuffix(program, "sh") || strings.HasPrefix(program, "python")) && strings.Contains(option, "c")
	})
}

func programName(word string) string {
	return strings.TrimSuffix(strings.ToLower(path.Base(strings.ReplaceAll(word, `\`, "/"))), ".exe")
}
