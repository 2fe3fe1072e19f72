package cli

import (
	"regexp"
	"slices"
	"strings"
)

// WrapAdvice is [Size.WrapAfter] for a text that may contain commands. It breaks neither those nor quoted text, so
// that both can be pasted. If one of them is wider than the terminal, the terminal breaks it (VIEW-5.5).
func (size Size) WrapAdvice(head, indent, text string) string {
	if size.Columns == 0 || cellsOf(head+text) <= size.Columns {
		return head + text + "\n"
	}
	const quotation = `(?:'[^']*'|\\')+|"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60` // an apostrophe within a word opens none
	words := regexp.MustCompile(`(?:`+quotation+`)\S*|\S+`).FindAllString(text, -1)
	var pieces []string
	for previous := ""; len(words) > 0; {
		length := unbreakableLength(previous, words, size.Columns-len(indent))
		pieces = append(pieces, strings.Join(words[:length], " "))
		previous, words = words[length-1], words[length:]
	}
	return size.fill(head, indent, pieces)
}

// unbreakableLength returns how many of the words must stay on one line, of the given width.
func unbreakableLength(previous string, words []string, width int) int {
	clause := words[:min(len(words), 1+countUntil(words, func(word string) bool { return strings.ContainsAny(word[len(word)-1:], ";,") }))]
	isProgram := words[0] == "tundish" || strings.HasSuffix(words[0], "/tundish")
	isIntroduced := strings.HasSuffix(previous, ":") || previous == "with"
	switch {
	case previous == "run" || previous == "run:", isIntroduced && (isProgram || isFlag(words[0])):
		return len(clause)
	case !isProgram:
		return 1
	case cellsOf(strings.Join(clause, " ")) <= width:
		return len(clause)
	}
	// The command is the subject of a long sentence, so it is taken to end with the value of its last flag.
	const programAndCommandAndOperand = 3
	for i, word := range slices.Backward(clause) {
		if precedesCommand := word == "--db" || word == "--config"; precedesCommand {
			return len(clause)
		}
		if isFlag(word) {
			return min(len(clause), i+2)
		}
	}
	return min(len(clause), programAndCommandAndOperand)
}

func isFlag(word string) bool { return strings.HasPrefix(word, "--") }
