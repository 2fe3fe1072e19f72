//go:build unix

package main_test

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// crashingReceiver runs the guide's receiver unchanged, but kills it when it calls the method of its base class that
// the first argument names.
const crashingReceiver = `import http.server, os, runpy, signal, sys
setattr(http.server.BaseHTTPRequestHandler, sys.argv[1], lambda *_: os.kill(os.getpid(), signal.SIGKILL))
runpy.run_path("receiver.py")
`

// Rules: OUT-13.3, OUT-15.6, OUT-15.10
func TestTheGuidesHTTPReceiverGetsAPromptOnceThroughACrash(t *testing.T) {
	for name, c := range map[string]struct {
		crashesIn    string
		afterRestart []string // what each run of the worker prints
	}{
		"before it stores the prompt": {
			crashesIn:    "parse_request",
			afterRestart: []string{"sent 0 verified 1 delivered 0", "sent 1 verified 0 delivered 1"},
		},
		"before it answers": {
			crashesIn:    "send_response",
			afterRestart: []string{"sent 0 verified 1 delivered 1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			example := newReceiverExample(t)
			example.tundish(t, "accept", "web", "ses_1", "hello")

			crashing := example.startReceiver(t, "-c", crashingReceiver, c.crashesIn)
			example.wantRun(t, "sent 1 verified 0 delivered 0")
			if err := crashing.Wait(); err == nil || !strings.Contains(err.Error(), "killed") {
				t.Fatalf("the receiver has ended with %v, want it killed", err)
			}
			example.wantRun(t, "sent 0 verified 1 delivered 0")

			example.startReceiver(t, "receiver.py")
			for _, want := range c.afterRestart {
				example.wantRun(t, want)
			}

			const listPrompts = `import sqlite3; print(*sqlite3.connect("prompts.db").execute("SELECT session, text FROM prompts"))`
			if stored := example.must(t, "python3", "-c", listPrompts); stored != "('ses_1', 'hello')\n" {
				t.Errorf("the receiver has stored %q", stored)
			}
			if left := example.tundish(t, "list"); left != "" {
				t.Errorf("the outbox still has %q", left)
			}
		})
	}
}

// receiverExample is a folder with the files of the guide's HTTP receiver.
type receiverExample struct {
	guide

	address string
	now     int // the Unix time of the last command
}

func newReceiverExample(t *testing.T) *receiverExample {
	t.Helper()
	page, err := os.ReadFile("../../docs/guides/outbox.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := fences(string(page))
	i := slices.IndexFunc(blocks, func(block fence) bool { return strings.HasPrefix(block.body, "cat >receiver.py") })
	if i < 0 {
		t.Fatal("the guide has no block that writes receiver.py")
	}

	for _, tool := range []string{"curl", "git", "python3"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(tool, "is not installed")
		}
	}

	g := newGuide(t, builds[0])
	g.env = append(g.env, "no_proxy=127.0.0.1")
	port := g.must(t, "sh", "-c", `printf %s "$PORT"`)
	g.must(t, "sh", "-euc", strings.ReplaceAll(blocks[i].body, "8081", port))
	return &receiverExample{guide: g, address: "127.0.0.1:" + port}
}

// startReceiver runs Python with the given arguments, and returns when it listens.
func (e *receiverExample) startReceiver(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "python3", args...)
	cmd.Dir, cmd.Env, cmd.Stderr = e.folder, e.env, t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it

	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) { // it announces nothing
		connection, err := net.Dial("tcp", e.address)
		if err == nil {
			connection.Close()
			return cmd
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// tundish runs a command of the outbox ten minutes after the last one, so that no pause holds the prompt back.
func (e *receiverExample) tundish(t *testing.T, args ...string) string {
	t.Helper()
	e.now += 600
	flags := []string{"--config", "http.yml", "--now", strconv.Itoa(e.now), "outbox"}
	return e.must(t, filepath.Join(e.folder, "bin", "tundish"), slices.Concat(flags, args)...)
}

func (e *receiverExample) wantRun(t *testing.T, want string) {
	t.Helper()
	if got := e.tundish(t, "run", "--once"); !strings.HasPrefix(got, want) {
		t.Fatalf("the worker prints %q, want %q", got, want)
	}
}
