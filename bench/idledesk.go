package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// idleDesk is a desk after init --github --wake --allow, with a notification command and a fake
// GitHub. Each of its sessions has a worktree, a pushed branch and a transcript of 1 MB.
type idleDesk struct {
	desk
	github   *httptest.Server
	repo     *githubtest.Repo
	sessions []*idleSession
}

// idleSession plays Claude Code.
type idleSession struct {
	folder string // in the home folder; also its branch
	host   *exec.Cmd
	mail   chan string // gets what its latest waiter has printed, when that ends
	woken  time.Time
}

func (d *idleDesk) install(ctx context.Context) error {
	github := githubtest.New(nil)
	d.github, d.repo = httptest.NewServer(github), github.Repo("me/app")
	settings := fmt.Sprintf("format: 1\ndatabase: %q\nnotify: {command: [cat]}\nwatch: {hosts: {git.example: {api: %q}}}\n", d.db, d.github.URL)
	folder := filepath.Join(d.home, ".config/tundish")
	if err := errors.Join(os.MkdirAll(folder, 0o700), os.WriteFile(filepath.Join(folder, "config.yml"), []byte(settings), 0o600)); err != nil {
		return err
	}
	_, err := d.shell(ctx, `cp "$0" "$HOME/tundish"; cp "$0-net" "$HOME/tundish-net"; cd
		git config --global user.name me; git config --global user.email me@example.com
		git init -q --bare me/app.git; git init -qb main app; git -C app remote add origin git@git.example:me/app.git
		git -C app commit -q --allow-empty -m first
		./tundish --config "$HOME/.config/tundish/config.yml" init claude-code --github --wake --allow --yes`)
	return err
}

// grow opens sessions until there are so many, and lets each push its branch. It starts the waiters last, so that they
// do not slow the hooks.
func (d *idleDesk) grow(ctx context.Context, size int) error {
	const exchange = `{"type":"user","message":{"role":"user","content":"%s"}}
{"type":"assistant","message":{"role":"assistant","model":"m","content":[{"type":"text","text":"Done."}]}}
`
	transcript := bytes.Repeat(fmt.Appendf(nil, exchange, strings.Repeat("x", 2000)), 500)
	opened := len(d.sessions)
	for len(d.sessions) < size {
		s := &idleSession{folder: fmt.Sprint("task", len(d.sessions)), host: exec.CommandContext(ctx, "sleep", "3600")}
		if err := s.host.Start(); err != nil {
			return err
		}
		d.sessions = append(d.sessions, s)
		_, err := d.shell(ctx, "cd ~/app; git worktree add -qb "+s.folder+" ../"+s.folder)
		if err = errors.Join(err, os.WriteFile(filepath.Join(d.home, s.folder+".jsonl"), transcript, 0o600)); err != nil {
			return err
		}
		if err := d.tell(ctx, s, event{Name: "SessionStart"}, prompt()); err != nil {
			return err
		}

		line := "git commit -q --allow-empty -m " + s.folder + " && git push -q origin " + s.folder
		head, err := d.shell(ctx, "cd ~/"+s.folder+"; "+line+"; git rev-parse HEAD")
		if err != nil {
			return err
		}
		d.repo.Reset(s.folder, strings.TrimSpace(string(head)), githubtest.Login)
		if err := d.tell(ctx, s, afterCommand(line, "")); err != nil {
			return err
		}
	}
	for _, s := range d.sessions[opened:] {
		if err := d.endTurn(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// tell runs all hooks of some events. A hook that waits for mail runs only at the end of a turn.
func (d *idleDesk) tell(ctx context.Context, s *idleSession, events ...event) error {
	for _, e := range events {
		hooks, err := d.installedHooks(e.Name)
		if err != nil {
			return err
		}

		path := filepath.Join(d.home, s.folder)
		e.Session, e.Transcript, e.Folder = s.folder, path+".jsonl", path
		input, err := json.Marshal(e)
		if err != nil {
			return err
		}

		for _, hook := range hooks {
			switch {
			case !hook.AsyncRewake:
				text, err := d.runHook(ctx, s, hook, input)
				for tries := 1; err != nil && tries < hookTries; tries++ {
					text, err = d.runHook(ctx, s, hook, input)
				}
				if err != nil {
					return fmt.Errorf("the hook of %s in %s: %w\n%s", e.Name, path, err, text)
				}
			case e.Name == "Stop":
				mail := make(chan string, 1)
				s.mail = mail
				go func() {
					text, _ := d.runHook(ctx, s, hook, input) // it exits 2 with mail
					mail <- string(text)
				}()
			}
		}
	}
	return nil
}

// hookTries allows for hooks that run out of time while fifty sessions are opened.
const hookTries = 3

func (d *idleDesk) runHook(ctx context.Context, s *idleSession, hook installedHook, input []byte) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", hook.Command)
	cmd.Dir, cmd.Stdin = filepath.Join(d.home, s.folder), bytes.NewReader(input)
	cmd.Env = slices.Concat(os.Environ(), d.env(), []string{
		"CLAUDE_PROJECT_DIR=" + cmd.Dir, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_CODE_SESSION_ID=" + s.folder,
		"CLAUDE_PID=" + strconv.Itoa(s.host.Process.Pid), "GH_ENTERPRISE_TOKEN=" + githubtest.Token,
	})
	return cmd.CombinedOutput()
}

func (d *idleDesk) endTurn(ctx context.Context, s *idleSession) error {
	return d.tell(ctx, s, event{Name: "Stop"})
}

// wake runs tundish, and returns the time from its start until a session is woken with a text.
func (d *idleDesk) wake(ctx context.Context, s *idleSession, text string, args ...string) (time.Duration, error) {
	program := []string{filepath.Join(d.home, "tundish"), "--config", filepath.Join(d.home, ".config/tundish/config.yml")}
	begun := time.Now()
	if _, err := run(command{args: append(program, args...), env: d.env()}); err != nil {
		return 0, err
	}
	select {
	case mail := <-s.mail:
		if s.woken = time.Now(); !strings.Contains(mail, text) {
			return 0, fmt.Errorf("%s was woken with %q, not with %q", s.folder, mail, text)
		}
		return s.woken.Sub(begun), nil
	case <-time.After(wakeLimit):
		return 0, fmt.Errorf("%q did not wake %s within %v", text, filepath.Join(d.home, s.folder), wakeLimit)
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
}

// checkPrograms fails unless the poller, the notifier and a waiter for each session run. A desk that
// has lost one would look cheap.
func (d *idleDesk) checkPrograms() error {
	if running := len(programsOf(d.home)); running != len(d.sessions)+2 {
		return fmt.Errorf("%s runs %d programs for %d sessions", d.home, running, len(d.sessions))
	}
	return nil
}

// close ends the hosts and the desk's programs. The poller would go on watching the last pushes.
func (d *idleDesk) close() error {
	for _, s := range d.sessions {
		_ = s.host.Process.Kill() // it may have ended with its context
		_ = s.host.Wait()
	}
	if d.github != nil {
		defer d.github.Close()
	}

	for end := time.Now().Add(time.Minute); len(programsOf(d.home)) > 0; {
		if time.Now().After(end) {
			return fmt.Errorf("the processes %v cannot be ended", programsOf(d.home))
		}
		for _, id := range programsOf(d.home) {
			if program, err := os.FindProcess(id); err == nil {
				_ = program.Kill() // it may have ended by itself
			}
		}
		time.Sleep(200 * time.Millisecond) // they are not children of this process
	}
	return nil
}
