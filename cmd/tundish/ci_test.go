//go:build unix

package main_test

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/isolated"
)

// What gh prints: in older versions two lines of text, then a ping at each new connection, and
// the events as they happen.
const (
	ghBefore = "notice: no `--url` specified; printing webhook payloads to stdout\nForwarding Webhook events from GitHub...\n" +
		`{"zen":"Keep it logically awesome.","hook_id":7,"hook":{"type":"Repository","name":"cli","events":["workflow_run"]},"repository":{"full_name":"me/app"}}` + "\n" +
		`{"action":"requested","workflow_run":{"id":31,"name":"test","head_branch":"fix/login","head_sha":"9f2c1e7ab04d5b1f","status":"queued","conclusion":null},"repository":{"full_name":"me/app"}}` + "\n" +
		`{"action":"completed","workflow_run":{"id":30,"name":"lint","head_branch":"fix/login","head_sha":"9f2c1e7ab04d5b1f","status":"completed","conclusion":"success"},"repository":{"full_name":"me/app"}}` + "\n"
	ghFailure = `{"action":"completed","workflow_run":{"id":31,"name":"test","head_branch":"fix/login","head_sha":"9f2c1e7ab04d5b1f","status":"completed","conclusion":"failure"},"repository":{"full_name":"me/app"}}` + "\n"
)

// The test plays gh, which forwards webhooks. It also plays Claude Code, which
// runs the line of the hook.
// Rules: REC-1.5, REC-2.2, REC-4.1, PUB-3.9, PUB-3.14, WAKE-1.1, WAKE-3.1
func TestFailedBuildWakesAgent(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	commands := []string{
		"gh webhook forward --repo me/app --events workflow_run | tundish publish github --lines",
		"tundish init --wake --allow --recipe github-ci",
	}
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		g := newGuide(t, b)
		stream := filepath.Join(g.folder, "stream")
		if err := syscall.Mkfifo(stream, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(g.folder, "bin", "gh"), []byte("#!/bin/sh\nexec cat '"+stream+"'\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		start := func(command string, env ...string) (*waiter, *bytes.Buffer) {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
			cmd.Dir, cmd.Env = g.folder, slices.Concat(g.env, env)
			var stdout bytes.Buffer
			cmd.Stdout = &stdout
			return startWaiter(t, cmd), &stdout
		}

		publish, ids := start(commands[0])
		gh, err := os.OpenFile(stream, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer gh.Close()
		send := func(text string) {
			if _, err := io.WriteString(gh, text); err != nil {
				t.Fatal(err)
			}
		}
		send(ghBefore)
		g.must(t, "sh", "-ec", `mkdir -p "$HOME/.claude"; git init -qb fix/login; git remote add origin git@example.com:me/app.git; `+commands[1])

		settings := filepath.Join(g.folder, "home", ".claude", "settings.json")
		session := []string{"CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID=" + strconv.Itoa(os.Getpid()), "CLAUDE_CODE_SESSION_ID=one", isolated.PatientHooks}
		pull, _ := start(`echo '{"session_id":"one","hook_event_name":"SessionStart"}' | `+startLine(t, settings, false), session...)
		hook, _ := start(startLine(t, settings, true), session...)
		pull.end(t, 0)
		registered(t, filepath.Join(g.folder, "home"), "one")
		send(ghFailure)
		took := hook.end(t, 2)
		t.Logf("woken after %v", took.Round(time.Millisecond))
		mail := "[github#4] me/app: test failed on fix/login at 9f2c1e7. Log: gh run view 31 --repo me/app --log-failed\n"
		if text := hook.text.String(); !strings.HasSuffix(text, "\n"+mail) || strings.Count(text, "gh run view") != 1 {
			t.Errorf("the agent reads %q", text)
		}

		_ = gh.Close()
		publish.end(t, 0)
		if ids.String() != "1\n2\n3\n4\n" {
			t.Errorf("publish prints %q", ids)
		}
		if note := publish.text.String(); !strings.Contains(note, "skipped 2 lines before") || strings.Count(note, "\n") != 1 {
			t.Errorf("publish says %q", note)
		}
	})
}

// startLine is the command of a hook at the start of Claude Code: the one that wakes it, or the other.
func startLine(t *testing.T, path string, wakes bool) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var settings struct {
		Hooks struct {
			SessionStart []struct {
				Hooks []struct {
					Command     string
					AsyncRewake bool
				}
			}
		}
	}
	if err := json.Unmarshal(text, &settings); err != nil {
		t.Fatal(err)
	}
	for _, group := range settings.Hooks.SessionStart {
		for _, hook := range group.Hooks {
			if hook.AsyncRewake == wakes {
				return hook.Command
			}
		}
	}
	t.Fatalf("no hook wakes the agent:\n%s", text)
	return ""
}
