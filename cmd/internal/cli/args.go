package cli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Operands returns a validator for a command's positional arguments. A name in brackets is
// optional. The validator's error names the argument that is missing or unexpected. It checks for
// --version first, because every command accepts that flag without arguments.
func Operands(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if cmd.Flags().Changed("version") {
			return errVersion
		}
		if len(args) > len(names) {
			return Usage(surplusOperandAdvice(cmd), "unexpected argument %q", domain.Shorten(args[len(names)]))
		}
		if len(args) < len(names) && !strings.HasPrefix(names[len(args)], "[") {
			return Missing(cmd, names[len(args)])
		}
		return nil
	}
}

// OperandsAndText is Operands for a command whose last argument is an optional text. If there are too many, the text
// lacked quotation marks and was split by the shell.
func OperandsAndText(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if text := len(names); len(args) > text+1 {
			return Usage("put the whole text in quotation marks", "unexpected argument %q after %q", domain.Shorten(args[text+1]), domain.Shorten(args[text]))
		}
		return Operands(slices.Concat(names, []string{"[TEXT]"})...)(cmd, args)
	}
}

// Usage returns the error for an invalid command line, which exits with code 2 (CMD-4).
func Usage(remedy, format string, args ...any) error {
	return domain.Invalidf(remedy, format, args...)
}

// Missing returns the usage error for a command line that lacks something required.
func Missing(cmd *cobra.Command, what string) error {
	return Usage("usage: "+cmd.UseLine(), "%s is missing", what)
}

// Number parses the value of a flag as an integer, which must not be below least.
func Number(flag, text string, least int64) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err != nil:
		return 0, Usage("use a whole number from "+strconv.FormatInt(least, 10), "--%s %q is not a whole number, or is too large", flag, domain.Shorten(text))
	case n < least:
		return 0, Usage("use "+strconv.FormatInt(least, 10)+" or more", "--%s %d is too small", flag, n)
	}
	return n, nil
}

// protectHyphenOperands makes `publish Q -5` publish the payload -5, and `send WHO "- yes"` send
// the text "- yes" (CMD-5). If an argument of publish, send or reply starts with a hyphen but
// cannot be a flag, it moves all operands after `--`, keeping their order. Other command lines are
// returned unchanged.
func protectHyphenOperands(args []string, root *cobra.Command) []string {
	at := commandIndex(args, root)
	if at < 0 || !slices.Contains([]string{"publish", "send", "reply"}, args[at]) {
		return args
	}
	cmd, _, err := root.Find(args[at : at+1])
	if err != nil {
		return args
	}

	flags := append([]string{}, args[:at+1]...)
	var operands []string
	found := false
	for i := at + 1; i < len(args); i++ {
		word := args[i]
		switch {
		case word == "--":
			operands = append(operands, args[i+1:]...)
			i = len(args)
		case isHyphenOperand(word):
			found = true
			operands = append(operands, word)
		case len(word) < 2 || word[0] != '-':
			operands = append(operands, word)
		case takesNextWord(word, cmd) && i+1 < len(args):
			flags = append(flags, word, args[i+1])
			i++
		default:
			flags = append(flags, word)
		}
	}

	if !found {
		return args
	}
	return append(append(flags, "--"), operands...)
}

// commandIndex returns the index of the command's name in args, or -1 if there is none. The name is
// the first word that is neither a flag nor the value of a global flag.
func commandIndex(args []string, root *cobra.Command) int {
	for i := 0; i < len(args); i++ {
		switch {
		case args[i] == "--":
			return -1
		case len(args[i]) < 2 || args[i][0] != '-':
			return i
		case takesNextWord(args[i], root):
			i++
		}
	}
	return -1
}

// asksOnlyForVersion reports whether a command line that names no command only asks for the
// version, so that no commands need to be built. It returns false if the line may also have --help,
// or has "--", because those cases can need the list of commands.
func asksOnlyForVersion(args []string) bool {
	return slices.Contains(args, "--version") && !slices.ContainsFunc(args, func(word string) bool {
		mayAskForHelp := strings.HasPrefix(word, "-") && strings.Contains(word, "h") // --help, -h or -Vh
		return word == "--" || mayAskForHelp
	})
}

// takesNextWord reports whether word is a flag whose value is the following word.
func takesNextWord(word string, cmd *cobra.Command) bool {
	name, long := strings.CutPrefix(word, "--")
	if !long || strings.Contains(name, "=") {
		return false // none of our short flags takes a value
	}
	flag := cmd.Flag(name)
	return flag != nil && flag.NoOptDefVal == ""
}

// isHyphenOperand reports whether a word starts with a hyphen but cannot be a flag: either it looks
// like a negative number, or it has white space before any "=".
func isHyphenOperand(word string) bool {
	if len(word) < 2 || word[0] != '-' {
		return false
	}
	name, _, _ := strings.Cut(word, "=")
	isNumber := word[1] == '.' || word[1] >= '0' && word[1] <= '9'
	return isNumber || strings.ContainsFunc(name, unicode.IsSpace)
}

// DurationFlag parses the value of a flag as a duration. Units as small as milliseconds are
// allowed, and a Unix time is refused (IN-3.2).
func DurationFlag(flag, text string) (time.Duration, error) {
	given, err := inbox.ParseTimeout(text)
	if err != nil {
		return 0, fmt.Errorf("--%s %w", flag, err)
	}
	seconds := advice.Duration{Flag: flag, Seconds: int64(given / time.Second)}
	return given, advice.Caller{Language: advice.Shell}.CheckDuration(seconds, time.Now().Unix())
}
