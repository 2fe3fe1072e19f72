package shell

import (
	"path/filepath"
	"strings"
)

// singleQuotes are the characters that PowerShell treats as a single quote.
const singleQuotes = "'‘’‚‛"

// quoteForWindows quotes a word so that PowerShell, Git Bash and cmd all accept it. If that is impossible,
// it quotes for PowerShell.
func quoteForWindows(word string) string {
	if !strings.ContainsAny(word, "$`\"“”„") && !strings.Contains(word+`\`, `\\`) {
		return `"` + word + `"`
	}
	for _, quote := range singleQuotes {
		word = strings.ReplaceAll(word, string(quote), string(quote)+string(quote))
	}
	return "'" + word + "'"
}

// doubledQuote returns the quote character if text begins with the same single quote twice, which is
// PowerShell's escape for it. Otherwise it returns "".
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
