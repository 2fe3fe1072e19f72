//go:build linux

package hosttest_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// look has patterns for what a host shows.
type look struct {
	ready  string // when it takes the first prompt
	dialog string // when it asks for a permission
	exit   string // is no pattern, but the command that ends it; empty for /exit
}

// terminal is a session of a host with its user in front of it.
type terminal struct {
	run  *run
	host agent
	pane string // of tmux
}

func (r *run) tmux(args ...string) string {
	r.t.Helper()
	return r.command(r.env, append([]string{"tmux", "-f", "/dev/null", "-S", filepath.Join(r.root, "tmux")}, args...)...)
}

// sit starts a host in a terminal, without a prompt. The shell outlives the host as a
// person's does, so no hang-up ends what the host leaves behind.
func (r *run) sit(h agent, folder string, p process) *terminal {
	r.t.Helper()
	prompted := slices.IndexFunc(p.argv, func(arg string) bool { return slices.Contains([]string{"-p", "exec", "run"}, arg) })
	if prompted < 0 {
		prompted = len(p.argv)
	}
	s := &terminal{run: r, host: h, pane: r.tmux(slices.Concat(
		[]string{"new-session", "-dPF", "#{pane_id}", "-x", "160", "-y", "50", "-c", filepath.Join(r.home, folder)},
		[]string{"sh", "-c", `env -i "$@"; echo The host has ended.; exec cat`, "sh"},
		r.env, p.env, []string{"TERM=xterm-256color"}, p.argv[:prompted],
	)...)}
	r.t.Cleanup(func() {
		if r.t.Failed() {
			r.t.Logf("%s in %s shows:\n%s", h.name(), folder, regexp.MustCompile(`\n+`).ReplaceAllString(s.screen(), "\n"))
		}
	})
	return s
}

func (s *terminal) screen() string   { return s.run.tmux("capture-pane", "-pt", s.pane) }
func (s *terminal) press(key string) { s.run.tmux("send-keys", "-t", s.pane, key) }
func (s *terminal) shows(pattern string) bool {
	return regexp.MustCompile(pattern).MatchString(s.screen())
}
func (s *terminal) asks() bool  { return s.shows(s.host.look().dialog) }
func (s *terminal) ended() bool { return s.shows("The host has ended") }

func (s *terminal) await(pattern string) {
	s.run.t.Helper()
	s.run.until(s.host.name()+" shows "+pattern, func() bool { return s.shows(pattern) })
}

// say types a line, and presses Enter until something has happened. A host takes Enter
// for pasted if it comes right behind the text. No Enter goes to a dialog.
func (s *terminal) say(line string, happened func() bool) {
	s.run.t.Helper()
	s.run.tmux("send-keys", "-lt", s.pane, line)
	s.await(regexp.QuoteMeta(line))
	pressed := time.Now()
	s.run.until(s.host.name()+" does "+line, func() bool {
		done := happened()
		if !done && time.Since(pressed) > time.Second/2 && !s.asks() {
			s.press("Enter")
			pressed = time.Now()
		}
		return done
	})
}

// pressInDialog presses a key until it has had its effect, because a dialog ignores keys at first. On a
// busy machine the screen lags, so each press gets some seconds.
func (s *terminal) pressInDialog(key, what string, happened func() bool) {
	s.run.t.Helper()
	var pressed time.Time
	s.run.until(what, func() bool {
		done := happened()
		if !done && time.Since(pressed) > 5*time.Second {
			s.press(key)
			pressed = time.Now()
		}
		return done
	})
}

// kill is kill -9 of the host.
func (s *terminal) kill() {
	s.run.t.Helper()
	child := func(id string) string { return s.run.command(s.run.env, "pgrep", "--oldest", "--parent", id) }
	id := child(s.run.tmux("display-message", "-pt", s.pane, "#{pane_pid}"))
	if s.host == (codex{}) { // which npm starts through a launcher
		id = child(id)
	}
	s.run.command(s.run.env, "kill", "-9", id)
	s.run.until("the host has ended", s.ended)
}

// processes are the running ones that a run has started, with an argument unless that is
// empty.
func (r *run) processes(argument string) (ids []int) {
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, folder := range all {
		env, _ := os.ReadFile(filepath.Join(folder, "environ"))
		words, err := os.ReadFile(filepath.Join(folder, "cmdline"))
		if err == nil && bytes.Contains(env, []byte(r.home)) && (argument == "" || slices.Contains(strings.Split(string(words), "\x00"), argument)) {
			id, _ := strconv.Atoi(filepath.Base(folder))
			ids = append(ids, id)
		}
	}
	return ids
}

// until waits until something holds.
func (r *run) until(what string, holds func() bool) {
	r.t.Helper()
	end := time.After(patience)
	for look := time.Tick(100 * time.Millisecond); !holds(); {
		select {
		case <-look: // the host is a program of others, and tells nobody
		case <-end:
			r.t.Fatalf("it took more than %v until %s", patience, what)
		}
	}
}
