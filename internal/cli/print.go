package cli

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/term"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// PrintResult prints a result as JSON if --json was given, and otherwise as text.
func (env *Env) PrintResult(value any, format string, args ...any) {
	if env.JSON {
		env.PrintJSON(value)
	} else {
		env.Print("%s", env.humanizeTimes(env.Stdout, fmt.Sprintf(format, args...)))
	}
}

// PrintJSON prints a value as one line of JSON. Flush returns its error.
func (env *Env) PrintJSON(value any) { _ = env.PrintRaw([]byte(domain.JSON(value))) }

// PrintIndented prints valid JSON for people. Flush returns its error.
func (env *Env) PrintIndented(value []byte) {
	_ = humanize.WriteJSON(env.text, value)
	env.Print("\n")
}

// Progress shows on a terminal how far a long command is.
func (env *Env) Progress(format string, args ...any) {
	if IsTerminal(env.Stderr) {
		fmt.Fprintf(env.Stderr, "\r"+format, args...)
	}
}

// ClearProgress removes the line that shows the progress.
func (env *Env) ClearProgress() {
	if IsTerminal(env.Stderr) {
		fmt.Fprintf(env.Stderr, "\r\x1b[K")
	}
}

// Quoted returns a text as JSON on one line, or "" if it is empty.
func Quoted(text string) string {
	if text == "" {
		return ""
	}
	return domain.Escape(domain.JSON(text))
}

// Note writes one line for a person to standard error. Texts from publishers in it cannot
// break the line or move the cursor.
func (env *Env) Note(format string, args ...any) {
	fmt.Fprintln(env.Stderr, "tundish: "+domain.Escape(env.humanizeTimes(env.Stderr, fmt.Sprintf(format, args...))))
}

// Notes writes each line as a note.
func (env *Env) Notes(lines []string) {
	for _, line := range lines {
		env.Note("%s", line)
	}
}

// humanizeTimes returns a text as it is written to a file. On a terminal, times such as
// "until 1765970000" become "until 10:52" (SEE-2).
func (env *Env) humanizeTimes(to *os.File, text string) string {
	if !IsTerminal(to) {
		return text
	}
	unix := regexp.MustCompile(`\b(until |at |since )@?([0-9]{9,11})\b`)
	return unix.ReplaceAllStringFunc(text, func(found string) string {
		words := unix.FindStringSubmatch(found)
		at, err := strconv.ParseInt(words[2], 10, 64)
		if err != nil {
			return found
		}
		return words[1] + humanize.Clock(at, env.Clock.Now())
	})
}

// Warn prints a warning of the store as a note. Several goroutines may call it.
func (env *Env) Warn(line string) { env.Note("%s", line) }

// Print adds to standard output. Flush returns its errors.
func (env *Env) Print(format string, args ...any) {
	_, _ = env.text.WriteString(EscapeForTerminal(env.Stdout, fmt.Sprintf(format, args...)))
}

// ClearScreen lets the output go on at the top of an empty screen.
func (env *Env) ClearScreen() { _, _ = env.text.WriteString("\x1b[H\x1b[2J") }

// EscapeForTerminal returns a text as it is written to a file. On a terminal, all that could steer it is
// escaped, except for Bold (SEE-2).
func EscapeForTerminal(to *os.File, text string) string {
	if !strings.ContainsFunc(text, domain.Hidden) || !IsTerminal(to) {
		return text
	}
	return regexp.MustCompile(`\x1b\[[01]m|[^\t\n -~]`).ReplaceAllStringFunc(text, func(part string) string {
		if strings.HasPrefix(part, "\x1b[") {
			return part
		}
		return domain.Escape(part)
	})
}

// Flush writes the output of all calls before it. It returns the first error, also that
// of --jq.
func (env *Env) Flush() error {
	if err := env.text.Flush(); err != nil {
		return &domain.Error{Code: domain.Output, Text: "the output could not be written", Err: err}
	}
	return env.jq.failed
}

// FlushStored is Flush for a command that has stored something. If the output fails, the
// error says what is stored, and that the command must not do it again (CMD-5).
func (env *Env) FlushStored(stored, verb string) error {
	err := env.Flush()
	if err == nil {
		return nil
	}
	return &domain.Error{
		Code: domain.Output, Text: stored + ", which could not be printed", Err: errors.Unwrap(err), Remedy: "do not " + verb + " it again",
	}
}

// IsTerminal reports whether a person reads what is written to a file.
func IsTerminal(file *os.File) bool { return term.IsTerminal(int(file.Fd())) }

// Visible escapes characters that could disturb a terminal, if there is one (CMD-5). Text
// must be compact JSON, and stays the same JSON.
func (env *Env) Visible(text []byte) []byte {
	if domain.Plain(string(text)) || !IsTerminal(env.Stdout) {
		return text
	}
	return []byte(domain.Escape(string(text)))
}
