// Package shell quotes and splits shell command lines, such as the commands of hooks and the
// commands that tundish suggests in its messages.
package shell

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Split splits a command line into words. It understands quotes, but expands no variables. compound
// is true if a shell would run more than one command. init never writes such a line, so it treats
// one as the user's own and does not change it.
func Split(line string) (words []string, compound bool) { return SplitWithHome("", line) }

// SplitWithHome is like Split, but expands $HOME and a leading ~/ to the folder home. If home is
// empty, it expands nothing.
func SplitWithHome(home, line string) (words []string, compound bool) {
	if win.Is {
		line = strings.TrimPrefix(line, callOperator)
	}
	var word strings.Builder
	var openQuote byte
	inWord := false
	endWord := func() {
		if inWord {
			words = append(words, word.String())
		}
		word.Reset()
		inWord = false
	}
	for i := 0; i < len(line); i++ {
		c := line[i]
		redirects := c == '&' && i > 0 && strings.IndexByte("<>", line[i-1]) >= 0 // as in 2>&1
		substitutes := openQuote != '\'' && (c == '`' || strings.HasPrefix(line[i:], "$("))
		separates := openQuote == 0 && strings.IndexByte(";|&()\n", c) >= 0 && !redirects
		compound = compound || substitutes || separates

		switch n := homePrefixLength(line[i:], inWord); {
		case n > 0 && home != "" && openQuote != '\'':
			word.WriteString(home)
			i, inWord = i+n-1, true
		case win.Is && openQuote == '\'' && doubledQuote(line[i:]) != "":
			quote := doubledQuote(line[i:])
			word.WriteString(quote)
			i += 2*len(quote) - 1
		case openQuote != 0 && c == openQuote:
			openQuote = 0
		case openQuote == 0 && (c == '"' || c == '\''):
			openQuote, inWord = c, true
		case openQuote == 0 && strings.IndexByte(" \t\n", c) >= 0:
			endWord()
		default:
			escapes := c == '\\' && openQuote != '\'' && !win.Is
			if escapes && i+1 < len(line) {
				i++
			}
			word.WriteByte(line[i])
			inWord = true
		}
	}
	endWord()
	return words, compound
}

// homePrefixLength returns the length of the $HOME, ${HOME} or ~ at the start of text, or 0. A ~ counts
// only at the start of a word.
func homePrefixLength(text string, inWord bool) int {
	switch {
	case strings.HasPrefix(text, "${HOME}"):
		return len("${HOME}")
	case strings.HasPrefix(text, "$HOME/"), strings.HasPrefix(text, `$HOME"`):
		return len("$HOME")
	case strings.HasPrefix(text, "~/") && !inWord:
		return len("~")
	}
	return 0
}

// Join returns a command line that can be pasted into a shell. Split is the reverse.
func Join(words ...string) string { return JoinWithHome("", words) }

// JoinWithHome is Join, but writes $HOME for the folder home. The line then also works on the user's other
// machines.
func JoinWithHome(home string, words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
		if home != "" && strings.HasPrefix(word, home+"/") {
			quoted[i] = `"$HOME"` + Quote(word[len(home):])
		}
	}
	return strings.Join(quoted, " ")
}

// Call returns a tundish command line for use in a message. flags are global flags such as --db,
// and come first; words are the command and its arguments. The address of a database server
// keeps its user, so that the line works when it is pasted, but never a password (SRV-1.5).
func Call(flags []string, words ...string) string { return CallAt("tundish", flags, words...) }

// CallAt is like Call, but begins the line with program, such as the result of [ProgramBeside].
func CallAt(program string, flags []string, words ...string) string {
	line := []string{program}
	for _, flag := range flags {
		line = append(line, address.WithoutPassword(flag))
	}
	return Join(append(line, moveDashedOperands(words)...)...)
}

// ProgramBeside returns the path of the tundish that is installed together with a program, which is tundish
// itself or tundish-net. The path has slashes, which every shell on Windows accepts too.
func ProgramBeside(program string) string {
	name := "tundish"
	if strings.HasSuffix(program, ".exe") {
		name += ".exe"
	}
	return filepath.ToSlash(filepath.Join(filepath.Dir(program), name))
}

// moveDashedOperands keeps a name that begins with a dash, such as the id of a chat, from being
// read as a flag. If a command's first operand is such a name, it moves the operands to the end,
// after "--". The caller must put the operands before all flags (IN-4).
func moveDashedOperands(words []string) []string {
	if slices.Equal(words, []string{"outbox", "unpark", "--in-doubt"}) { // this flag takes the operand's place
		return words
	}
	for _, command := range []string{"delete", "list", "publish", "pull", "purge", "seek", "send", "subscribe", "subscriptions", "unsubscribe", "outbox unpark"} {
		at := strings.Count(command, " ") + 1
		if len(words) <= at || strings.Join(words[:at], " ") != command || !strings.HasPrefix(words[at], "-") {
			continue
		}
		end := at + 1
		for end < len(words) && !strings.HasPrefix(words[end], "--") {
			end++
		}
		return slices.Concat(words[:at], words[end:], []string{"--"}, words[at:end])
	}
	return words
}

// Quote quotes a word for a shell, unless it has only characters without a special meaning.
func Quote(word string) string {
	plain := "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._:-+="
	if !win.Is {
		plain += "@%,"
	}
	endsClause := strings.HasSuffix(word, ",")   // in a message, that would mark the end of the command
	namesProgram := strings.HasPrefix(word, "=") // zsh replaces =ls with the path of ls
	switch {
	case word != "" && strings.TrimLeft(word, plain) == "" && !endsClause && !namesProgram:
		return word
	case win.Is:
		return quoteForWindows(word)
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
