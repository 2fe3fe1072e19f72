package cli

import (
	"path"
	"regexp"
	"strings"
)

// WrapAdvice is [Size.WrapAfter] for a message, whose commands must stay on one line so that they can be pasted
// (VIEW-5.5). If one is wider than the terminal, the terminal breaks it.
//
// The same message also goes to pipes, JSON and Go programs, so it marks its commands with ordinary words:
//   - A command begins with the word "tundish", or follows the word "run".
//   - It ends only with a comma, a semicolon or the message, so any prose before that stays on its line too.
//
// Quoted text is not broken either, nor is a flag parted from the words beside it.
func (size Size) WrapAdvice(head, indent, text string) string {
	if size.Columns == 0 || cellsOf(head+text) <= size.Columns {
		return head + text + "\n"
	}

	const quotation = `(?:'[^']*'|\\')+|"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60` // an apostrophe within a word opens none
	words := regexp.MustCompile(`(?:`+quotation+`)\S*|\S+`).FindAllString(text, -1)

	var pieces []string
	previous, isInCommand := "", false
	for _, word := range words {
		beginsClause := previous == "" || strings.HasSuffix(previous, ",") || strings.HasSuffix(previous, ";")
		continuesPiece := !beginsClause && (isInCommand || isFlag(previous) || isFlag(word))
		if continuesPiece {
			pieces[len(pieces)-1] += " " + word
		} else {
			pieces = append(pieces, word)
		}

		continuesCommand := isInCommand && !beginsClause
		isInCommand = continuesCommand || beginsCommand(previous, word)
		previous = word
	}
	return size.fill(head, indent, pieces, cellsOf)
}

func beginsCommand(previous, word string) bool {
	program := strings.TrimSuffix(path.Base(strings.Trim(word, `'"`)), ".exe")
	return program == "tundish" || previous == "run" || previous == "run:"
}

func isFlag(word string) bool { return strings.HasPrefix(word, "--") }
