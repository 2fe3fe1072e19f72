//go:build unix

// Package demo holds what `make demo` runs, and the tests that keep the demo and
// the README and docs/guides/go.md true.
package demo

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/tundish-go/tundish/internal/test/short"
)

// install runs the command with which the README installs tundish from its source, in an
// empty home folder, and returns the path of the program.
func install(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	// The programs are built in the folder of the test, not in the user's clone.
	folder := t.TempDir()
	forward := "install:\n\t@$(MAKE) --no-print-directory -C '" + root + "' install BIN='" + folder + "/bin'\n"
	if err := os.WriteFile(filepath.Join(folder, "Makefile"), []byte(forward), 0o600); err != nil {
		t.Fatal(err)
	}
	cache, err := exec.CommandContext(t.Context(), "go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	caches := strings.Fields(string(cache))
	fromSource := regexp.MustCompile(`(?m)^make install.*`).FindString(blocks(t, "../README.md", "```sh\n")[1])
	cmd := exec.CommandContext(t.Context(), "sh", "-euc", fromSource)
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "HOME="+folder, "CGO_ENABLED=0", "GOCACHE="+caches[0], "GOMODCACHE="+caches[1])
	// With the caller's PREFIX, this would replace a real installation.
	cmd.Env = slices.DeleteFunc(cmd.Env, func(pair string) bool {
		return strings.HasPrefix(pair, "PREFIX=") || strings.HasPrefix(pair, "MAKEFLAGS=")
	})
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(folder, ".local", "bin", "tundish")
}

// TestReadmeCommandsWork runs what the README shows: installing, the demo, the commands of the
// inbox and the outbox, and the worker.
func TestReadmeCommandsWork(t *testing.T) {
	short.Skip(t)
	t.Setenv("PREFIX", t.TempDir()) // must be ignored
	binary := install(t)
	t.Run("demo", func(t *testing.T) { tryDemo(t, binary) })
	t.Run("make demo", tryMakeDemo)
	t.Run("commands", func(t *testing.T) { tryCommands(t, binary) })
	t.Run("worker", tryWorker)
}

// tryDemo demands that the demo's scenes come in order and each fit on a screen, and that the
// guide shows exactly the demo's log, apart from the times.
func tryDemo(t *testing.T, binary string) {
	linked := filepath.Join(t.TempDir(), "var") // as on a Mac
	if err := os.Symlink(t.TempDir(), linked); err != nil {
		t.Fatal(err)
	}
	demo := onATerminal(t, `stty cols 80 rows 24 && sh run.sh "$PROGRAM"`)
	demo.Env = append(os.Environ(), "TMPDIR="+linked, "PROGRAM="+binary, "SHELL=/bin/sh")
	out, err := demo.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	const erasedLine = `[^\n]*\r\x1b\[K` // as when publish has shown its progress
	screen := regexp.MustCompile(erasedLine+`|\r|\x1b\[\dm`).ReplaceAllString(string(out), "")
	screen = regexp.MustCompile(`"/\S*/app"`).ReplaceAllString(screen, `"/home/ann/app"`)
	scenes := strings.Split(strings.TrimSuffix(screen, "\n"), "\n\n")

	wanted := []struct{ name, pattern string }{
		{"mail that wakes an agent", `tundish subscribe .*tundish publish .*\nfixer +\[ci#2\] \{"repo":"web","ok":false\}$`},
		{"a build that fails and then passes", `> --- FAIL: TestLogin.*finished and passed`},
		{"the log", `\$ tundish log`},
		{"a prompt that arrives once", `sent 1 verified 0 delivered 0.*sent 0 verified 1 delivered 1.*received\n +1$`},
		{"two runs of a checklist", `I fixed two links\..*shop-TODO\.md-\w+: 2 done.*done\s+2\s+Fix the links.*new\s+-\s+Add a coupon`},
	}
	if len(scenes) != len(wanted) {
		t.Fatalf("the demo has %d scenes, want %d:\n%s", len(scenes), len(wanted), screen)
	}
	for i, want := range wanted {
		fitsOnAScreen(t, scenes[i])
		if !regexp.MustCompile(`(?s)` + want.pattern).MatchString(scenes[i]) {
			t.Errorf("scene %d does not show %s:\n%s", i+1, want.name, scenes[i])
		}
	}

	shown, printed := events(blocks(t, "../docs/guides/web.md", "```text\n")[0]), events(screen)
	if len(shown) == 0 || !slices.Equal(shown, printed) {
		t.Errorf("the guide shows the log\n%s\nbut the demo prints\n%s", strings.Join(shown, "\n"), strings.Join(printed, "\n"))
	}
}

// tryMakeDemo demands that make demo says what it compiles, and plays the first scene before it
// compiles the second program.
func tryMakeDemo(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "make", "-C", "..", "demo", "BIN="+t.TempDir())
	cmd.Env = append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	inOrder := regexp.MustCompile(`(?s)Compiling tundish and .*\[ci#2\].*Compiling tundish-net .*finished and passed.*Now restart the server.*: 2 done`)
	if err != nil || !inOrder.Match(out) {
		t.Errorf("%v\n%s", err, out)
	}
}

// onATerminal returns a command that runs a line of the shell on a terminal of its own.
func onATerminal(t *testing.T, line string) *exec.Cmd {
	t.Helper()
	if _, err := exec.LookPath("script"); err != nil || runtime.GOOS != "linux" {
		t.Skip("the program script of util-linux is not installed")
	}
	return exec.CommandContext(t.Context(), "script", "--quiet", "--return", "--command", line, os.DevNull)
}

func fitsOnAScreen(t *testing.T, text string) {
	t.Helper()
	lines := strings.Split(text, "\n")
	if len(lines) > 24 {
		t.Errorf("the demo prints %d lines at once:\n%s", len(lines), text)
	}
	for _, line := range lines {
		if utf8.RuneCountInString(line) > 80 {
			t.Errorf("more than 80 columns: %s", line)
		}
	}
}

// events returns the lines of tundish log in a text, without their times. It joins the lines that
// were wrapped, and sorts them, because the events of one second can come in any order.
func events(text string) []string {
	unwrapped := regexp.MustCompile(`\n +`).ReplaceAllString(text, " ")
	var found []string
	for _, match := range regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d +(.*)$`).FindAllStringSubmatch(unwrapped, -1) {
		found = append(found, match[1])
	}
	slices.Sort(found)
	return found
}

// TestReadmeBeginsWithItsCommands keeps the commands for the demo and the tests on the first screen, and all lines short.
func TestReadmeBeginsWithItsCommands(t *testing.T) {
	text, err := os.ReadFile("../README.md")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	if firstScreen := lines[:24]; !slices.Contains(firstScreen, "make demo") || !slices.Contains(firstScreen, "make test") {
		t.Errorf("the README's first screen lacks make demo or make test:\n%s", strings.Join(firstScreen, "\n"))
	}
	for i, line := range lines {
		if utf8.RuneCountInString(line) >= 120 {
			t.Errorf("line %d of the README is too long", i+1)
		}
	}
}

// tundishFunction makes a script's commands use the program under test, with an empty configuration.
const tundishFunction = `tundish() { "$BINARY" --config none.yml "$@"; }` + "\n"

// tryCommands runs the commands of the README in turn and compares what they print.
func tryCommands(t *testing.T, binary string) {
	folder := t.TempDir()
	steps := tour(blocks(t, "../README.md", "```console\n"))
	if len(steps) < 3 {
		t.Fatalf("found %d commands in the README", len(steps))
	}
	if err := os.WriteFile(filepath.Join(folder, "none.yml"), []byte("format: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, s := range steps {
		run := tundishFunction + s.command + "\ncode=$?; [ $code -eq 0 ] || echo \"(exit $code)\"\n"
		cmd := onATerminal(t, run)
		cmd.Dir, cmd.Env = folder, append(os.Environ(), "BINARY="+binary, "SHELL=/bin/sh")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatal(err)
		}
		if got, want := anonymous(strings.ReplaceAll(string(out), "\r\n", "\n")), anonymous(s.output); got != want {
			t.Errorf("$ %s\nprints\n%s\nand not\n%s", s.command, got, want)
		}
	}
}

// anonymous replaces what differs from one reader to the next: a prompt's id, the login name, and the paths in the
// command that answers a message.
func anonymous(output string) string {
	output = regexp.MustCompile(`ob_[0-9a-f-]{36}`).ReplaceAllString(output, "ID")
	return regexp.MustCompile(`from \S+; to answer: \S*tundish --db \S+/demo\.db( --config \S+)?`).ReplaceAllString(output, "SENDER")
}

const workerProgram = `package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/tundish-go/tundish"
)

func main() { log.Fatal(work(context.Background())) }

func work(ctx context.Context) error {
%s}
`

// tryWorker runs the README's Go code, which must print the item that it has published.
func tryWorker(t *testing.T) {
	code := blocks(t, "../README.md", "```go\n")[0]
	source, program := filepath.Join(t.TempDir(), "main.go"), filepath.Join(t.TempDir(), "worker")
	if err := os.WriteFile(source, fmt.Appendf(nil, workerProgram, code), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, source).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	cmd := exec.CommandContext(ctx, program)
	cmd.Dir = t.TempDir() // for its database
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	if err := cmp.Or(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	got, _ := bufio.NewReader(out).ReadString('\n')
	stop()
	_ = cmd.Wait() // it was killed
	if want := `{"to":"ann"}` + "\n"; got != want {
		t.Errorf("the worker prints %q, want %q", got, want)
	}
}

// TestModuleCanBeRequiredAsDocumented lets a module require this one as docs/guides/go.md and the README say.
func TestModuleCanBeRequiredAsDocumented(t *testing.T) {
	here, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	if err := os.Symlink(here, filepath.Join(folder, "tundish")); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(folder, "mail"), 0o700); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../docs/guides/go.md")
	if err != nil {
		t.Fatal(err)
	}
	edit := regexp.MustCompile(`(?m)^(go mod edit .*)$`).FindSubmatch(page)
	if edit == nil {
		t.Fatal("docs/guides/go.md does not say how to require the module")
	}
	if !strings.Contains(strings.Join(blocks(t, "../README.md", "```sh\n"), ""), string(edit[1])+"\n") {
		t.Errorf("the README lacks the guide's command %s", edit[1])
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "go mod init example.com/mail && "+string(edit[1])+" && go list -m -f '{{.Replace}}' github.com/tundish-go/tundish")
	cmd.Dir, cmd.Env = filepath.Join(folder, "mail"), append(os.Environ(), "GOWORK=off", "GOFLAGS=-mod=mod", "GOPROXY=off")
	if out, err := cmd.CombinedOutput(); err != nil || !strings.HasSuffix(string(out), "../tundish\n") {
		t.Errorf("%v\n%s", err, out)
	}
}

// step is a command of the README with what it prints.
type step struct{ command, output string }

func tour(blocks []string) []step {
	var steps []step
	for _, block := range blocks {
		for _, part := range strings.Split("\n"+strings.ReplaceAll(block, "\\\n", ""), "\n$ ")[1:] {
			command, output, _ := strings.Cut(part, "\n")
			if output != "" && !strings.HasSuffix(output, "\n") {
				output += "\n"
			}
			steps = append(steps, step{command, output})
		}
	}
	return steps
}

// blocks are the texts between fences of one kind in a page.
func blocks(t *testing.T, page, fence string) []string {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for i, part := range strings.Split(string(text), "```") {
		if kind, body, _ := strings.Cut(part, "\n"); i%2 == 1 && "```"+kind+"\n" == fence {
			found = append(found, body)
		}
	}
	return found
}
