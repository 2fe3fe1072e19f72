//go:build unix

package main_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/test/short"
)

// waiter is a process that waits for the mail of a session.
type waiter struct {
	*exec.Cmd
	text  bytes.Buffer
	ended chan struct{}
}

// waitFor starts a waiter for a session of Claude Code, whose process is host.
func waitFor(t *testing.T, b build, dir string, host *exec.Cmd, session string) *waiter {
	t.Helper()
	cmd := command(t, b, dir, "wake", "claude-code", "--as", "a")
	cmd.Env = append(cmd.Env, "HOME="+dir, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID="+strconv.Itoa(host.Process.Pid), "CLAUDE_CODE_SESSION_ID="+session)
	return startWaiter(t, cmd)
}

func startWaiter(t *testing.T, cmd *exec.Cmd) *waiter {
	t.Helper()
	w := &waiter{Cmd: cmd, ended: make(chan struct{})}
	w.Stderr = &w.text
	if err := w.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = w.Wait()
		close(w.ended)
	}()
	return w
}

// end waits for the end, and demands an exit code.
func (w *waiter) end(t *testing.T, code int) time.Duration {
	t.Helper()
	begin := time.Now()
	select {
	case <-w.ended:
	case <-time.After(time.Minute):
		_ = w.Process.Kill()
		t.Fatal("it still waits")
	}
	if got := w.ProcessState.ExitCode(); got != code {
		t.Errorf("exit code %d, want %d; it says %q", got, code, w.text.String())
	}
	return time.Since(begin)
}

// registered waits until a session is registered.
func registered(t *testing.T, dir, session string) {
	t.Helper()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for until := time.Now().Add(time.Minute); time.Now().Before(until); <-tick.C {
		files, _ := filepath.Glob(filepath.Join(dir, ".local/state/tundish-sessions/*/waiters/*.json"))
		for _, file := range files {
			if text, err := os.ReadFile(file); err == nil && strings.Contains(string(text), `"session":"`+session+`"`) && holder(file) != 0 {
				return
			}
		}
	}
	t.Fatalf("nobody waits for %s", session)
}

func holder(path string) int {
	file, _ := os.Open(path)
	defer file.Close()
	return filelock.Holder(file)
}

// sessionIsLocked reports whether a process has locked the file of the only session.
func sessionIsLocked(t *testing.T, dir string) bool {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, "t.db-wake", "*@*"))
	if len(paths) != 1 {
		t.Fatalf("the lock files of sessions are %q", paths)
	}
	file, err := os.Open(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	return filelock.LockedByOthers(file)
}

// startIdleHost starts a sleeping process, which the test treats as an agent's host.
func startIdleHost(t *testing.T) *exec.Cmd {
	t.Helper()
	host := exec.CommandContext(t.Context(), "sleep", "600")
	if err := host.Start(); err != nil {
		t.Fatal(err)
	}
	return host
}

// Each new process takes the place of the one before, also for the same session, and a host
// that is killed takes its waiter along.
// Rules: WAKE-4.1, WAKE-4.2, WAKE-4.3
func TestNewWaiterReplacesTheOneBefore(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
		host := startIdleHost(t)
		first := waitFor(t, b, dir, host, "one")
		registered(t, dir, "one")
		newer := waitFor(t, b, dir, host, "one")
		first.end(t, 0)
		registered(t, dir, "one")
		second := waitFor(t, b, dir, host, "two")
		newer.end(t, 0)
		registered(t, dir, "two")
		if err := host.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = host.Wait()
		second.end(t, 0)
		run(t, b, dir, "", "publish", "q", "1")
		if out := run(t, b, dir, "", "pull", "--due", "--as", "a"); !strings.Contains(out, "[q#1] 1") {
			t.Errorf("the mail is gone: %q", out)
		}
	})
}

// The plugin of opencode stops its waiter when a turn begins, and sends whatever that has printed.
// Rules: WAKE-4.6
func TestAStoppedWaiterMarksTheMailThatItHasPrinted(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		for range 5 { // the signal may come too late to matter
			dir := t.TempDir()
			run(t, b, dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
			run(t, b, dir, "", "publish", "q", "1")
			cmd := command(t, b, dir, "wake", "opencode", "--as", "a", "--process", strconv.Itoa(os.Getpid()))
			cmd.Env = append(cmd.Env, "HOME="+dir)
			printed, err := cmd.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}

			if _, err := printed.Read(make([]byte, 1)); err != nil {
				t.Fatalf("the waiter has printed nothing: %v", err)
			}
			_ = cmd.Process.Signal(syscall.SIGTERM) // it may have ended
			_ = cmd.Wait()
			if out := run(t, b, dir, "", "pull", "--due", "--as", "a"); strings.Contains(out, "[q#1]") {
				t.Fatalf("the mail comes again: %q", out)
			}
		}
	})
}

// Rules: WAKE-4.2
func TestWaiterEndsWithinFiveSecondsOfItsHost(t *testing.T) {
	short.Skip(t)
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
		host := startIdleHost(t)
		waiting := waitFor(t, b, dir, host, "one")
		registered(t, dir, "one")

		if err := host.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = host.Wait()
		if took := waiting.end(t, 0); took > 5*time.Second {
			t.Errorf("it ended %v after its host", took)
		}
	})
}

// Only the first hook of Codex starts a waiter.
// Rules: WAKE-4.1
func TestAPromptReplacesAKilledWaiterOfCodex(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
		server := exec.CommandContext(t.Context(), "sh", "-s", "app-server")
		server.Args[0], server.Dir = "codex", dir
		hook := command(t, b, dir, "pull", "--due", "--hook", "codex", "--as", "a")
		server.Env = append(hook.Env, "HOME="+dir)
		script, _ := server.StdinPipe()
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
		defer server.Wait()
		defer script.Close()
		fire := func(input string, cmd *exec.Cmd) {
			t.Helper()
			// Unlike a pipe from echo, this input is there before the hook starts, however busy the machine is.
			fmt.Fprintf(script, "%s <<'END'\n{\"session_id\":\"one\",%s}\nEND\n", shell.Join(cmd.Args...), input)
			registered(t, dir, "one")
		}
		fire(`"hook_event_name":"SessionStart"`, command(t, b, dir, "wake", "codex", "--as", "a"))
		files, _ := filepath.Glob(filepath.Join(dir, ".local/state/tundish-sessions/*/waiters/*.json"))
		kill := func() {
			waiter := holder(files[0])
			if waiter <= 0 || syscall.Kill(waiter, syscall.SIGKILL) != nil {
				t.Fatalf("the waiter %d cannot be killed", waiter)
			}
			// The system releases the waiter's two locks one after the other, and the hook checks both.
			for process.Runs(waiter) || holder(files[0]) != 0 || sessionIsLocked(t, dir) {
				<-time.After(time.Millisecond)
			}
		}
		kill()
		fire(`"hook_event_name":"UserPromptSubmit","prompt":"Go on."`, hook)
		kill()
	})
}

// installedCopy installs a build as make install does. Linux may cache a file that was written in one piece, as
// by the linker, in blocks of megabytes. It then counts nearly all of that file as resident, whether it is used or not.
func installedCopy(t *testing.T, b build) build {
	t.Helper()
	folder := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "install", b.path, b.path+"-net", folder).CombinedOutput(); err != nil {
		t.Fatalf("install: %v\n%s", err, out)
	}
	b.path = filepath.Join(folder, filepath.Base(b.path))
	return b
}

// A process that waits for mail, and for nothing else, takes less than 20 MB of memory, and
// next to no time of the processor.
// Rules: WAKE-2.4
func TestWaiterUsesLittleMemoryAndProcessorTime(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		b = installedCopy(t, b)
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
		host := exec.CommandContext(t.Context(), "sleep", "2")
		if err := host.Start(); err != nil {
			t.Fatal(err)
		}
		w := waitFor(t, b, dir, host, "one")
		registered(t, dir, "one")
		_ = host.Wait()
		status, _ := os.ReadFile("/proc/" + strconv.Itoa(w.Process.Pid) + "/status") // of Linux
		if found := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status); found != nil {
			if kilobytes, _ := strconv.Atoi(string(found[1])); kilobytes > 20_000 {
				t.Errorf("it takes %d kB of memory", kilobytes)
			}
		}
		w.end(t, 0)
		if took := w.ProcessState.UserTime() + w.ProcessState.SystemTime(); took > 200*time.Millisecond {
			t.Errorf("2 seconds take %v of the processor", took)
		}
	})
}
