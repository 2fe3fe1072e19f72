//go:build unix

package interop_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// Where the system gives a hook no process, no thread, no memory or no
// file, the line that init wrote exits 1. Hosts refuse the user's prompt at 2.
// Rules: SETUP-1.7
func TestResourceLimitsNeverRefuseAPrompt(t *testing.T) {
	limits := []string{"-u 1", "-u 2", "-u 3", "-u 4", "-u 6", "-v 10000", "-v 60000", "-v 600000", "-n 4", "-n 6"}
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		line := s.hookLine(b, "UserPromptSubmit", "pull")
		s.open(0o755, s.dir, filepath.Dir(s.dir), s.config)
		var wg sync.WaitGroup
		var mu sync.Mutex
		failed := 0
		for i, shell := range shells() {
			for j, limit := range limits {
				wg.Go(func() {
					r := s.finish(limited(s, shell, limit, line, 61000+100*i+j))
					if aborted(shell, r) {
						return
					}
					if r.code != 0 && r.code != 1 || r.stdout != "" {
						t.Errorf("%s, ulimit %s: exit %d, stdout %q, stderr %.300s", shell, limit, r.code, r.stdout, r.stderr)
					}
					mu.Lock()
					failed += r.code
					mu.Unlock()
				})
			}
		}
		wg.Wait()
		if failed < 2 {
			t.Errorf("the limits made %d hooks fail, so that nothing was tried", failed)
		}
	})
}

// A hook that waits for mail exits 2 if it printed mail, and only then, whatever the
// system does not give it: at 2, Claude Code wakes the agent.
// Rules: WAKE-3.1
func TestResourceLimitsCauseNoFalseWakeUp(t *testing.T) {
	limits := []string{"-n 1000", "-u 1", "-u 3", "-u 6", "-v 10000", "-v 600000", "-n 4", "-n 6", "-n 8"}
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s = s.at(filepath.Join(s.dir, "t.db"))
		line := s.hookLine(b, "SessionStart", "wake")
		user := func(shell, limit int) int { return 63000 + 100*shell + limit }
		for i := range shells() {
			for j := range limits {
				name := fmt.Sprint("a", user(i, j))
				s.ok(b, "subscribe", name, "--as", name, "--queue", "q")
			}
		}
		s.ok(b, "publish", "q", "1")
		s.open(0o777, filepath.Dir(s.dir), s.dir, s.config, s.db) // other users run the hook
		var wg sync.WaitGroup
		var mu sync.Mutex
		codes := map[int]int{}
		for i, shell := range shells() {
			for j, limit := range limits {
				wg.Go(func() {
					name := fmt.Sprint("a", user(i, j))
					cmd := limited(s, shell, limit, line, user(i, j))
					cmd.Env = append(slices.Clone(s.env), "HOME="+filepath.Join(s.dir, name), "TUNDISH_AS="+name, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID="+strconv.Itoa(os.Getpid()))
					r := s.finish(cmd)
					if aborted(shell, r) {
						return
					}
					woke := strings.Contains(r.stderr, "Mail from the tundish inbox of "+name) // fish misses its own folder first
					if r.code != 1 && (r.code != 2 || !woke) || r.stdout != "" {
						t.Errorf("%s, ulimit %s: exit %d, stdout %q, stderr %.300s", shell, limit, r.code, r.stdout, r.stderr)
					}
					mu.Lock()
					codes[r.code]++
					mu.Unlock()
				})
			}
		}
		wg.Wait()
		if codes[1] < 2 || codes[2] < 2 {
			t.Errorf("the exit codes are %v, so that too little was tried", codes)
		}
	})
}

// open lets other users use a file.
func (s *site) open(mode os.FileMode, paths ...string) {
	s.t.Helper()
	for _, path := range paths {
		if err := os.Chmod(path, mode); err != nil {
			s.t.Fatal(err)
		}
	}
}

// hookLine is the line that init writes for an event of Claude Code, and that runs a
// command of tundish.
func (s *site) hookLine(b binary, event, command string) string {
	s.t.Helper()
	b.path = s.installed(b)
	s.ok(b, "init", "claude-code", "--as", "ann", "--wake", "--no-subscribe", "--yes")
	text, err := os.ReadFile(filepath.Join(s.dir, ".claude", "settings.json"))
	if err != nil {
		s.t.Fatal(err)
	}
	var settings struct {
		Hooks map[string][]struct{ Hooks []struct{ Command string } }
	}
	if err := json.Unmarshal(text, &settings); err != nil {
		s.t.Fatal(err)
	}
	for _, group := range settings.Hooks[event] {
		for _, hook := range group.Hooks {
			if strings.Contains(hook.Command, "tundish "+command+" ") {
				return hook.Command
			}
		}
	}
	s.t.Fatalf("no hook at %s runs %s:\n%s", event, command, text)
	return ""
}

// installed is the program under the name by which init knows it.
func (s *site) installed(b binary) string {
	s.t.Helper()
	path := filepath.Join(s.dir, "tundish")
	if err := os.Link(b.path, path); err != nil {
		s.t.Fatal(err)
	}
	return path
}

// shells are those that hosts may run hooks with, as far as they are here.
func shells() []string {
	var found []string
	for _, name := range []string{"sh", "dash", "bash", "zsh", "fish", "tcsh"} {
		if path, err := exec.LookPath(name); err == nil {
			found = append(found, path)
		}
	}
	return found
}

// aborted reports whether a shell never came to the line: fish ends by a signal where it
// gets no thread.
func aborted(shell string, r result) bool { return r.code == -1 && filepath.Base(shell) == "fish" }

// limited runs a line as a host does, under a limit. The superuser has no limit of
// processes, so that another user, who runs nothing else, takes its place.
func limited(s *site, shell, limit, line string, user int) *exec.Cmd {
	processes := strings.Replace(limit, "-u", "-p", 1) // as dash has it
	cmd := exec.CommandContext(s.t.Context(), "/bin/sh", "-c",
		fmt.Sprintf(`{ ulimit %s || ulimit %s; } 2>/dev/null; exec "$@"`, limit, processes), "sh", shell, "-c", line)
	cmd.Env, cmd.Dir = s.env, "/"
	// This closes the descriptors 3 to 9, which would count against the limit. A program such as time -o leaves one open.
	cmd.ExtraFiles = make([]*os.File, 7)
	if os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(user), Gid: uint32(user)}}
	}
	return cmd
}
