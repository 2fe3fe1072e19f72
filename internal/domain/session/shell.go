package session

import (
	"slices"
	"strings"
)

// withoutHereDocuments removes the texts of here-documents, whose quotes need not match.
func withoutHereDocuments(script string) string {
	lines := strings.Split(script, "\n")
	for i := 0; i < len(lines); i++ {
		_, rest, _ := strings.Cut(lines[i], "<<")
		words := strings.FieldsFunc(rest, func(r rune) bool { return strings.ContainsRune(" -'\"\\;&|)", r) })
		if len(words) == 0 {
			continue
		}
		if end := slices.IndexFunc(lines[i+1:], func(line string) bool { return strings.TrimSpace(line) == words[0] }); end >= 0 {
			lines = slices.Delete(lines, i+1, i+2+end)
		}
	}
	return strings.Join(lines, "\n")
}

// commands splits a script into the words of its simple commands, without comments and
// redirections. Each parenthesis is a command of its own.
func commands(script string) (all [][]string) {
	var words []string
	for script != "" {
		size := 1
		switch c := script[0]; {
		case c == ' ', c == '\t':
		case strings.HasPrefix(script, "\\\n"):
			size = 2
		case c == '#':
			size = strings.IndexByte(script+"\n", '\n')
		case c == '(', c == ')':
			all, words = append(all, words, []string{string(c)}), nil
		case strings.IndexByte(";&|\n", c) >= 0:
			all, words = append(all, words), nil
		case strings.IndexAny(strings.TrimLeft(script, "012"), "<>") == 0:
			target := strings.TrimLeft(strings.TrimLeft(script, "012"), "<>& ")
			_, size = firstWord(target)
			size += len(script) - len(target)
		default:
			var word string
			word, size = firstWord(script)
			words = append(words, word)
		}
		script = script[size:]
	}
	return append(all, words)
}

// firstWord returns the word that a script begins with, without its quotes, and its size in the script.
func firstWord(script string) (text string, size int) {
	var word []byte
	var quote byte
	for ; size < len(script); size++ {
		switch c := script[size]; {
		case c == '\\' && quote != '\'' && size+1 < len(script):
			size++
			word = append(word, script[size])
		case quote != 0 && c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote == 0 && strings.IndexByte(" \t\n;&|()<>", c) >= 0:
			return string(word), size
		default:
			word = append(word, c)
		}
	}
	return string(word), size
}
