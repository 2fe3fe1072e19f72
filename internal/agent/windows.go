package agent

import (
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/internal/agent/edit"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// WindowsQuoting tells an agent how to quote a text in either shell. Windows PowerShell 5.1 drops
// the double quotes of an argument.
const WindowsQuoting = `In '…' write ' as '\'' in Bash, but as '' in PowerShell. There, avoid ", which 5.1 drops.`

// singleQuotes are what PowerShell takes for one.
const singleQuotes = "'‘’‚‛"

// windowsWord quotes a word for PowerShell, Git Bash and cmd alike, or else for PowerShell.
func windowsWord(word string) string {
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

// windowsLine returns the line of a hook for a host that runs it in PowerShell. If the program's
// path needs no quotes, the line works in Git Bash and cmd too.
func windowsLine(words []string) string {
	program := filepath.ToSlash(words[0])
	if ShellWord(program) == program {
		return program + " " + CommandLine(words[1:]...)
	}
	return callOperator + CommandLine(words...)
}

// lineOf returns the command of a hook in a file as a line. With args, the host uses no shell.
func (h jsonHooks) lineOf(handler, command *edit.Value) string {
	args := edit.Member(handler, "args")
	if !h.direct || args == nil {
		return edit.Scalar(command)
	}
	words := []string{edit.Scalar(command)}
	for _, arg := range edit.Items(args) {
		words = append(words, edit.Scalar(arg.Value))
	}
	return CommandLine(words...)
}

// misread reports whether a shell of Windows cannot run a hook as earlier releases wrote it. Git Bash
// drops backslashes, and PowerShell takes a path in quotes for a text.
func (h jsonHooks) misread(at hook) bool {
	if h.direct {
		return edit.Member(at.handler, "args") == nil && strings.Contains(binaryOf(at.words), `\`)
	}
	return win.Is && strings.HasPrefix(at.command, `"`)
}
