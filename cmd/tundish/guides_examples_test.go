//go:build unix

package main_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// example is a script of a guide, with the output that the guide shows for it. In that output, a line "…" stands for any
// lines, and a last line such as "(exit 3)" for an exit code other than 0.
type example struct{ script, output string }

// consoleExamples returns the commands that follow a "$" in a block. A command continues after a backslash.
func consoleExamples(body string) []example {
	var found []example
	command := regexp.MustCompile(`^(.*\\\n)*.*\n?`)
	for _, part := range strings.Split("\n"+body, "\n$ ")[1:] {
		script := command.FindString(part)
		found = append(found, example{script: script, output: part[len(script):]})
	}
	return found
}

// outcome is what an example has done.
type outcome struct {
	output       string
	exitCode     int
	usedTerminal bool
	// hadTestPaths is true if the output named the test's folder, whose length moves the line breaks.
	hadTestPaths bool
}

// differs reports whether a reader would see something else than the guide shows. Commands print other text where they
// have no terminal, so only the exit code counts there.
func (e example) differs(got outcome) bool {
	want, wantedCode := e.output, "0"
	if found := regexp.MustCompile(`(?m)^\(exit (\d+)\)\n*\z`).FindStringSubmatch(want); found != nil {
		want, wantedCode = strings.TrimSuffix(want, found[0]), found[1]
	}
	if fmt.Sprint(got.exitCode) != wantedCode {
		return true
	}
	if !got.usedTerminal {
		return false
	}

	normal := func(text string) string { return strings.TrimRight(timeless(text), "\n") + "\n" }
	pattern := regexp.QuoteMeta(normal(want))
	if got.hadTestPaths {
		pattern = regexp.MustCompile(`\n? +`).ReplaceAllLiteralString(pattern, `\n? +`)
	}
	pattern = regexp.MustCompile(`(?m)^…\n`).ReplaceAllLiteralString(pattern, `(.*\n)*`)
	return !regexp.MustCompile(`\A` + pattern + `\z`).MatchString(normal(got.output))
}

// timeless replaces points in time, the ids of prompts, and the size of a backup, which depends on the driver.
func timeless(text string) string {
	text = regexp.MustCompile(`\bob_[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`).ReplaceAllString(text, "ENTRY")
	text = regexp.MustCompile(`\b1[0-9]{9}\b`).ReplaceAllString(text, "TIME")
	text = regexp.MustCompile(`\b\d+ bytes to\b`).ReplaceAllString(text, "SIZE to")

	// Around midnight, a clock time comes with its day.
	const day = `(\d{4}-\d\d-\d\d[ T]|[A-Z][a-z]{2}( [A-Z][a-z]{2})?( \d\d?)? |yesterday |tomorrow )?`
	return regexp.MustCompile(day+`\b\d\d:\d\d(:\d\d)?\b *`).ReplaceAllString(text, "TIME ")
}

// try runs an example as a reader would, on a terminal if the system has one.
func (g guide) try(t *testing.T, e example) {
	t.Helper()
	var screen, program *os.File
	if !g.hasNoTerminal {
		screen, program = readersTerminal(t)
	}

	if got := g.runOn(t, screen, program, e.script); e.differs(got) {
		t.Errorf("$ %s\nexits with %d and prints\n%s\nand not\n%s", strings.TrimSpace(e.script), got.exitCode, got.output, e.output)
	}
}

// runOn runs a script on a terminal, and closes both of its ends. If they are nil, the script writes to a pipe.
func (g guide) runOn(t *testing.T, screen, program *os.File, script string) outcome {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-euc", ". \"$BEFORE\"\n"+script)
	cmd.Dir = g.folder
	cmd.Env = slices.Concat(g.env, []string{"TERM=xterm", "NO_COLOR=1", "PAGER=cat", "COLUMNS="})

	var output []byte
	var err error
	if screen == nil {
		output, err = cmd.CombinedOutput()
	} else {
		output, err = terminalOutput(cmd, screen, program)
	}
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatalf("%s\n%v\n%s", script, err, output)
	}

	const erasedLine = `[^\n]*\r\x1b\[K` // as when publish has shown its progress
	text := regexp.MustCompile(erasedLine+`|\r`).ReplaceAllString(string(output), "")
	return outcome{
		output:       g.asForReader(text),
		exitCode:     cmd.ProcessState.ExitCode(),
		usedTerminal: screen != nil,
		hadTestPaths: strings.Contains(text, g.folder),
	}
}

// terminalOutput is CombinedOutput on a terminal. It fails if the command waits for an answer.
func terminalOutput(cmd *exec.Cmd, screen, program *os.File) ([]byte, error) {
	defer screen.Close()
	if err := screen.SetReadDeadline(time.Now().Add(2 * time.Minute)); err != nil {
		return nil, err
	}

	cmd.Stdin, cmd.Stdout, cmd.Stderr = program, program, program
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	if err := program.Close(); err != nil {
		return nil, err
	}

	output, err := io.ReadAll(screen) // a closed terminal ends with an error too
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return output, err
	}
	return output, cmd.Wait()
}

func TestExamplesAreComparedWithWhatTheyPrint(t *testing.T) {
	onTerminal := func(output string, code int) outcome {
		return outcome{output: output, exitCode: code, usedTerminal: true}
	}
	for _, row := range []struct {
		name, shown string
		got         outcome
		differs     bool
	}{
		{name: "the same", shown: "a\nb", got: onTerminal("a\nb\n", 0)},
		{name: "a further line", shown: "a\n", got: onTerminal("a\nb\n", 0), differs: true},
		{name: "unexpected output", got: onTerminal("a\n", 0), differs: true},
		{name: "omitted lines", shown: "a\n…\nd\n", got: onTerminal("a\nb\nc\nd\n", 0)},
		{name: "an ellipsis within a line", shown: "a …\n", got: onTerminal("a b\n", 0), differs: true},
		{name: "another time", shown: "1  13:08  a\n", got: onTerminal("1  09:41  a\n", 0)},
		{name: "another line break", shown: "a b\n", got: onTerminal("a\n  b\n", 0), differs: true},
		{name: "a line break after a long path", shown: "a b\n", got: outcome{output: "a\n  b\n", usedTerminal: true, hadTestPaths: true}},
		{name: "an expected failure", shown: "a\n(exit 3)\n", got: onTerminal("a\n", 3)},
		{name: "an unexpected failure", shown: "a\n", got: onTerminal("a\n", 3), differs: true},
		{name: "other text in a pipe", shown: "a\n", got: outcome{output: "1\n"}},
		{name: "a failure in a pipe", shown: "a\n", got: outcome{output: "a\n", exitCode: 1}, differs: true},
	} {
		if got := (example{output: row.shown}).differs(row.got); got != row.differs {
			t.Errorf("%s: differs is %t", row.name, got)
		}
	}
}

// Only Linux has a terminal for the tests. This shows there that the other systems can run the examples too.
func TestExamplesInTheGuidesWorkWithoutATerminal(t *testing.T) {
	short.Skip(t)
	for _, page := range guidePages(t) {
		t.Run(topicOf(page), func(t *testing.T) {
			t.Parallel()
			g, blocks := openGuide(t, builds[0], page)
			g.hasNoTerminal = true
			for _, block := range blocks {
				g.run(t, block)
			}
		})
	}
}

func TestAnExampleWithoutATerminalReportsItsExitCode(t *testing.T) {
	got := newGuide(t, builds[0]).runOn(t, nil, nil, "tundish publish ci 1; exit 3")
	if want := (outcome{output: "1\n", exitCode: 3}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
