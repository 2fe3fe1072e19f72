package cli

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// PrintResult prints a result as JSON if --json was given, and otherwise as text.
func (env *Env) PrintResult(value any, format string, args ...any) {
	if env.JSON {
		env.PrintJSON(value)
	} else {
		env.Print("%s", env.humanizeTimes(env.Stdout, fmt.Sprintf(format, args...)))
	}
}

// PrintJSON prints a value as one line of JSON. Any error is returned by Flush.
func (env *Env) PrintJSON(value any) { _ = env.PrintRaw([]byte(domain.JSON(value))) }

// PrintIndented prints valid JSON with indentation. Any error is returned by Flush.
func (env *Env) PrintIndented(value []byte) {
	_ = humanize.WriteJSON(env.text, value)
	env.Print("\n")
}

// Progress overwrites the current line of standard error with a progress report, if that is a
// terminal.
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

// Note writes one line for a person to standard error. It escapes the text, so that words from a
// publisher cannot break the line or move the cursor. On a terminal, a long note continues on indented lines.
func (env *Env) Note(format string, args ...any) {
	text := domain.Escape(env.humanizeTimes(env.Stderr, fmt.Sprintf(format, args...)))
	fmt.Fprintf(env.Stderr, "%s", env.sizeOf(env.Stderr).NoteText(text))
}

// NoteText returns the lines in which a screen shows a note. The caller must have escaped the text.
func (size Size) NoteText(text string) string { return size.WrapAdvice("tundish: ", "  ", text) }

// Notes writes each line as a note.
func (env *Env) Notes(lines []string) {
	for _, line := range lines {
		env.Note("%s", line)
	}
}

// humanizeTimes rewrites Unix times in a text if to is a screen, so that "until 1765970000"
// becomes "until 10:52" (SEE-2).
func (env *Env) humanizeTimes(to *os.File, text string) string {
	if !env.IsScreen(to) {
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

// Warn prints a warning from the store as a note. It is safe for concurrent use.
func (env *Env) Warn(line string) { env.Note("%s", line) }

// WarnOfStore writes a store's warning as a note.
func (env *Env) WarnOfStore(w trouble.Warning) { env.Warn(w.Line()) }

// Print writes to buffered standard output, through EscapeForTerminal. Any error is returned by
// Flush.
func (env *Env) Print(format string, args ...any) {
	text := env.EscapeForTerminal(env.Stdout, fmt.Sprintf(format, args...))
	_, _ = fmt.Fprint(env.text, text) // WriteString would split a long text, and head may have gone before its second part
}

// ClearScreen clears the terminal, and moves the cursor to the top.
func (env *Env) ClearScreen() { _, _ = env.text.WriteString("\x1b[H\x1b[2J") }

// EscapeForTerminal escapes the characters that could control a terminal, except for the sequences
// of Bold (SEE-2). If to is not a screen, it returns text unchanged.
func (env *Env) EscapeForTerminal(to *os.File, text string) string {
	if !strings.ContainsFunc(text, domain.Hidden) || !env.IsScreen(to) {
		return text
	}
	return regexp.MustCompile(`\x1b\[[01]m|[^\t\n -~]`).ReplaceAllStringFunc(text, func(part string) string {
		if strings.HasPrefix(part, "\x1b[") {
			return part
		}
		return domain.Escape(part)
	})
}

// Flush writes the buffered output. It returns the first error in writing, or else the error of
// --jq.
func (env *Env) Flush() error {
	if err := env.text.Flush(); err != nil {
		return &domain.Error{Code: domain.Output, Text: "the output could not be written", Err: err}
	}
	return env.jq.failed
}

// FlushStored is Flush for a command that has already stored something. If the output fails, the
// error says so and warns against repeating the command (CMD-5). stored says what was stored, as in
// "the item is stored under id 17". verb completes the warning, as in "do not publish it again".
func (env *Env) FlushStored(stored, verb string) error {
	err := env.Flush()
	if err == nil {
		return nil
	}
	return &domain.Error{
		Code:   domain.Output,
		Text:   stored + ", which could not be printed",
		Err:    errors.Unwrap(err),
		Remedy: "do not " + verb + " it again",
	}
}

// EscapeJSON escapes the characters that could control a terminal, if standard output is a screen (CMD-5).
// text must be compact JSON, and the result is JSON with the same value.
func (env *Env) EscapeJSON(text []byte) []byte {
	if domain.Plain(string(text)) || !env.IsScreen(env.Stdout) {
		return text
	}
	return []byte(domain.Escape(string(text)))
}
