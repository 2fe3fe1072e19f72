package session

import (
	"slices"
	"strings"
)

// The functions in this file split a shell command into words without parsing any shell's grammar.
// Their results are only hints about where to look for a push. Whether a push has really happened
// is decided from git's logs or by the server.

// maxWords is the most words that Words returns. A hook checks each word as a possible path, so
// this limits its work. It is high because a command can contain the whole text of a commit message
// or a pull request.
const maxWords = 2000

// Words returns the distinct words of a command line. A text in quotes counts both as one word, for
// a path with spaces, and as several, for a command within a command.
func Words(line string) (words []string) {
	var quoted []string
	for _, quote := range []string{`"`, `'`} {
		parts := strings.Split(line, quote)
		for i := 1; i < len(parts); i += 2 {
			quoted = append(quoted, parts[i])
		}
	}
	seen := map[string]bool{"": true}
	for _, word := range slices.Concat(fields(line, " \t\r\n;&|()<>`'\"="), quoted) {
		if !seen[word] && len(words) < maxWords {
			words, seen[word] = append(words, word), true
		}
	}
	return words
}

// PushOperands returns, for each command with the words git and push, the words that follow push.
// Options are left out, and so are pushes that write no branch.
func PushOperands(line string) (pushes [][]string) {
	writesNoBranch := func(word string) bool {
		return slices.Contains([]string{"stash", "--dry-run", "--delete", "--help"}, word)
	}
	for _, command := range fields(line, "\r\n;&|") {
		words := fields(command, " \t()`'\"")
		at := slices.Index(words, "push")
		if at >= 0 && slices.ContainsFunc(words[:at], isGit) && !slices.ContainsFunc(words, writesNoBranch) {
			pushes = append(pushes, slices.DeleteFunc(words[at+1:], func(word string) bool { return strings.HasPrefix(word, "-") }))
		}
	}
	return pushes
}

// isGit reports whether a word may name the program git. It also accepts a path to the program, and
// a variable such as $GIT.
func isGit(word string) bool {
	return strings.HasSuffix(strings.TrimSuffix(strings.ToLower(word), ".exe"), "git")
}

// fields splits a text at any of the separators, except at a space that follows a backslash.
func fields(text, separators string) []string {
	const escapedSpace = "\x00"
	words := strings.FieldsFunc(strings.ReplaceAll(text, `\ `, escapedSpace), func(r rune) bool { return strings.ContainsRune(separators, r) })
	for i, word := range words {
		words[i] = strings.ReplaceAll(word, escapedSpace, " ")
	}
	return words
}
