package shell

import (
	"path/filepath"
	"strings"
)

// singleQuotes are what PowerShell takes for one.
const singleQuotes = "'‘’‚‛"

// quoteForWindows quotes a word for PowerShell, Git Bash and cmd alike, or else for PowerShell.
func quoteForWindows(word string) string {
	if !strings.ContainsAny(word, "$`\"“”„") && !strings.Contains(word+`\`, `\\`) {
		return `"` + word + `"`
	}
	for _, quote := range singleQuotes {
		word = strings.ReplaceAll(word, string(quote), string(quote)+string(quote))
	}
	return "'" + word + "'"
}

// doubledQuote returns the single quote with which a text begins twice, or "".
func doubledQuote(text string) string {
	for _, quote := range singleQuotes {
		if strings.HasPrefix(text, string(quote)+string(quote)) {
			return string(quote)
		}
	}
	return ""
}

// callOperator makes PowerShell run a program whose path is in quotes.
const callOperator = "& "

// PowerShellLine returns the line of a hook for a host that runs it in PowerShell. If the program's
// path needs no quotes, the line works in Git Bash and cmd too.
func PowerShellLine(words []string) string {
	program := filepath.ToSlash(words[0])
	if Quote(program) == program {
		return program + " " + Join(words[1:]...)
	}
	return callOperator + Join(words...)
}
