//go:build unix

package main_test

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/isolated"
)

// A notifier that an agent's command started would run in that agent's sandbox.
func TestWatchStartsTheNotifierOnlyOutsideAnAgent(t *testing.T) {
	for marker, want := range map[string]bool{"CODEX_THREAD_ID=1": false, "CODEX_THREAD_ID=": true} {
		s := newWatchSite(t, builds[0])
		cmd := s.command("watch --repo me/app --branch fix")
		cmd.Env = []string{marker, isolated.HiddenConfiguration(), "HOME=" + s.dir, "PATH=" + os.Getenv("PATH"), "GH_TOKEN=" + githubtest.Token}
		shell := guide{folder: s.dir, env: cmd.Env}
		shell.must(t, "sh", "-ec", `mkdir -p .config/tundish; printf 'format: 1\nnotify: {command: [cat]}\n' >.config/tundish/config.yml`)
		stdout, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}

		watcher, mail := startWaiter(t, cmd), bufio.NewScanner(stdout)
		mail.Scan()
		s.repo.Status(s.repo.Head("fix"), "scan", "failure", "")
		mail.Scan() // so the first round has ended
		watcher.Process.Signal(syscall.SIGTERM)
		watcher.end(t, 0)

		sessions := session.Open(s.dir, filepath.Join(s.dir, "t.db"), false)
		files := sessions.Records.NotifierFiles()
		// Each round may start a notifier, and the files do not show one that starts while another ends.
		haveEnded := func() bool {
			return !files.Log.Read().IsStarted && !sessions.Notifier().Runs() && !anyProcessMentions(s.dir)
		}
		if !holdsWithinAMinute(haveEnded) {
			t.Fatal("the notifier does not end")
		}
		if _, err := os.Stat(files.Lock); (err == nil) != want {
			t.Errorf("with %s, a notifier has run: %t", marker, err == nil)
		}
	}
}

// anyProcessMentions reports whether a process has the text in its arguments. It finds none on a system without /proc.
func anyProcessMentions(text string) bool {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	return slices.ContainsFunc(files, func(file string) bool {
		arguments, _ := os.ReadFile(file) // the process may have ended
		return strings.Contains(string(arguments), text)
	})
}
