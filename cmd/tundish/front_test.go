//go:build unix

package main_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// front makes calls through one front end, on a database of its own.
type front struct {
	*testing.T
	kind  string // cli, mcp or rpc
	b     build
	dir   string
	flags []string // before each command
}

func eachFront(t *testing.T, test func(front)) {
	t.Helper()
	for _, kind := range []string{"cli", "mcp", "rpc"} {
		t.Run(kind, func(t *testing.T) { test(front{T: t, kind: kind, b: builds[0], dir: t.TempDir()}) })
	}
}

func (f front) run(args ...string) string {
	f.Helper()
	return run(f.T, f.b, f.dir, "", slices.Concat(f.flags, args)...)
}

// start begins a call in a new process. end waits for it, and returns all that the caller
// reads, after "failed: " if it failed.
func (f front) start(verb string, arguments named) (process *stay, end func() string) {
	f.Helper()
	if f.kind == "cli" {
		s := startStay(f.T, command(f.T, f.b, f.dir, slices.Concat(f.flags, commandOf(verb, arguments))...))
		return s, func() string {
			text, _ := io.ReadAll(io.MultiReader(s.stdout, s.stderr))
			if err := s.cmd.Wait(); err != nil {
				return fmt.Sprintf("failed: %s%v", text, err)
			}
			return string(text)
		}
	}
	s := startStay(f.T, command(f.T, f.b, f.dir, append(slices.Clone(f.flags), f.kind)...))
	if f.kind == "mcp" {
		_, _ = fmt.Fprintln(s.stdin, `{"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-06-18"}}`)
		s.await(s.stdout, `"result"`)
	}
	f.request(s, 1, verb, arguments)
	return s, func() string {
		text, _ := s.stdout.ReadString('\n')
		if err := errors.Join(s.stdin.Close(), s.cmd.Wait()); err != nil || strings.Contains(text, `"isError":true`) || strings.Contains(text, `"error":`) {
			return "failed: " + text
		}
		return text
	}
}

func (f front) request(s *stay, id int, verb string, arguments named) {
	f.Helper()
	if f.kind == "mcp" {
		verb, arguments = "tools/call", named{"name": verb, "arguments": arguments}
	}
	if err := json.NewEncoder(s.stdin).Encode(named{"jsonrpc": "2.0", "id": id, "method": verb, "params": arguments}); err != nil {
		f.Fatal(err)
	}
}

func commandOf(verb string, arguments named) []string {
	words := []string{verb}
	if verb == "agents" {
		return append(words, "--json")
	}
	for _, name := range []string{"queue", "payload", "to", "id", "text", "as", "wait"} {
		if value, given := arguments[name]; given {
			words = append(words, fmt.Sprintf(cmp.Or(map[string]string{"as": "--as=%v", "wait": "--wait=%vs"}[name], "%v"), value))
		}
	}
	return words
}

// call makes a call, and checks its result with want.
func (f front) call(verb string, arguments named, parts ...string) {
	f.Helper()
	_, end := f.start(verb, arguments)
	got := end()
	if !slices.Contains(parts, "failed: ") {
		f.want(got, "!failed: ")
	}
	f.want(got, parts...)
}

// want checks that a text has some parts, and none of those that begin with !.
func (f front) want(text string, parts ...string) {
	f.Helper()
	for _, part := range parts {
		if words, not := strings.CutPrefix(part, "!"); strings.Contains(text, words) == not {
			f.Errorf("want %q in\n%s", part, text)
		}
	}
}

// until waits until a command prints a text.
func (f front) until(text string, args ...string) {
	f.Helper()
	for end := time.Now().Add(time.Minute); !strings.Contains(f.run(args...), text); {
		if time.Now().After(end) {
			f.Fatalf("%q never prints %q", args, text)
		}
	}
}

// ask returns when the question is stored.
func (f front) ask(from, to string) (process *stay, end func() string) {
	f.Helper()
	process, end = f.start("send", named{"to": to, "text": from + " asks", "as": from, "wait": 60})
	f.until(from+" asks", "list", "mail:"+to)
	return process, end
}

// host starts a process that stands for Claude Code in a folder. shell runs in its session.
func (f front) host(folder string) (shell front, kill func()) {
	f.Helper()
	s := startStay(f.T, exec.CommandContext(f.Context(), "cat"))
	f.b.env = []string{
		"CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_CODE_SESSION_ID=" + folder, "CLAUDE_PID=" + strconv.Itoa(s.cmd.Process.Pid),
		"CLAUDE_PROJECT_DIR=" + filepath.Join(f.dir, folder),
	}
	return f, func() { _, _ = s.cmd.Process.Kill(), s.cmd.Wait() }
}

// session is host for a session that its hook has named FOLDER.claude.
func (f front) session(folder string) (shell front, kill func()) {
	f.Helper()
	shell, kill = f.host(folder)
	run(f.T, shell.b, f.dir, `{"hook_event_name":"SessionStart","session_id":"`+folder+`"}`, "pull", "--due", "--auto", "--hook", "claude-code")
	return shell, kill
}
