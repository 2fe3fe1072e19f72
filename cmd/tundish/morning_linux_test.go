package main_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/isolated"
)

// Getting started shows the morning's status. This test plays the three agents on that screen, and
// compares it with what status prints on a terminal, apart from the age of the question.
func TestGettingStartedShowsWhatStatusPrints(t *testing.T) {
	t.Parallel()
	u := newUnattended(t, builds[0], "claude-code")
	repo := u.github.Repo("me/app")
	u.run("git branch -m fix start") // git cannot have both fix and fix/login
	repo.Associate("bob", "MEMBER")
	repo.Permit("bob", "write")
	push := func(folder, branch string) {
		u.run("git worktree add -qb " + branch + " " + folder)
		u.run("git -C " + folder + " -c user.name=me -c user.email=me@example.com commit -q --allow-empty -m " + branch)
		repo.Reset(branch, strings.TrimSpace(u.run("git rev-parse "+branch)), githubtest.Login)
	}

	push("app-login", "fix/login")
	ready := repo.Pull(repo, "fix/login", githubtest.Login)
	ready.SetTitle("Fix the login")
	ready.Run("CI", "test").Job("test").Pass()
	ready.Review("bob").Submit("APPROVED", "")
	push("app-cart", "feat/cart")
	repo.Pull(repo, "feat/cart", githubtest.Login).Run("CI", "test")
	push("app-docs", "docs/install")
	u.startIdleAgent("app-login", "", "")
	u.startIdleAgent("app-cart", "The totals are now rounded once. Shall I do the same for refunds?", "")
	u.startIdleAgent("app-docs", "", "tundish send ann --wait 10m 'Should the guide cover Homebrew too?'")

	page, err := os.ReadFile("../../docs/guides/getting-started.md")
	u.must(err)
	blocks := fences(string(page))
	age := regexp.MustCompile(`asks \(\w+\)`)
	shown, printed := blocks[len(blocks)-1].body, ""
	if !holdsWithinAMinute(func() bool {
		printed = u.statusOnATerminal("ann")
		return age.ReplaceAllString(printed, "") == age.ReplaceAllString(shown, "")
	}) {
		t.Errorf("the guide shows\n%s\nbut status prints\n%s", shown, printed)
	}
}

// startIdleAgent starts a session of Claude Code with its waiter in a folder. The agent ends its turn
// with lastWords, and runs command in the background.
func (u *unattended) startIdleAgent(folder, lastWords, command string) {
	u.Helper()
	start := func(script string, env ...string) *exec.Cmd {
		cmd := exec.Command("sh", "-c", script)
		cmd.Dir, cmd.Env = u.path(folder), slices.Concat(u.guide.env, env)
		u.must(cmd.Start())
		return cmd
	}
	inBackground := func(cmd *exec.Cmd) {
		go func() { _ = cmd.Wait() }() // endAll kills it
	}
	host := start("exec sleep 600")
	inBackground(host)
	session := []string{"CLAUDECODE=1", "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_CODE_SESSION_ID=" + folder, "CLAUDE_PID=" + strconv.Itoa(host.Process.Pid), isolated.PatientHooks}
	hook := func(event string, wakes bool) *exec.Cmd {
		line := startLine(u.T, u.path("home/.claude/settings.json"), wakes)
		input := fmt.Sprintf(`{"session_id":%q,"cwd":%q,"hook_event_name":%q,"last_assistant_message":%q}`, folder, u.path(folder), event, lastWords)
		return start(fmt.Sprintf("echo '%s' | %s", input, line), session...)
	}

	known := len(u.sessions.BranchesToPoll())
	u.must(hook("SessionStart", false).Wait())
	u.await("the session knows its branch", func() bool { // git may be too slow for one hook
		u.must(hook("UserPromptSubmit", false).Wait())
		u.must(hook("Stop", false).Wait())
		return len(u.sessions.BranchesToPoll()) > known
	})
	inBackground(hook("Stop", true))
	inBackground(start(command, session...))
}

// statusOnATerminal returns what status shows a person, without the flag that the guide's wrapper adds.
func (u *unattended) statusOnATerminal(person string) string {
	u.Helper()
	screen, program := pseudoTerminal(u.T)
	cmd := exec.CommandContext(u.Context(), "sh", "-c", "tundish status")
	cmd.Dir, cmd.Env = u.guide.folder, slices.Concat(u.guide.env, []string{"TUNDISH_AS=" + person, "NO_COLOR=1"})
	cmd.Stdin, cmd.Stdout, cmd.Stderr = program, program, program
	u.must(cmd.Run())
	u.must(program.Close())
	text, _ := io.ReadAll(screen) // a closed terminal ends with an error
	u.must(screen.Close())
	return strings.NewReplacer("\r", "", " --config "+u.path("c.yml"), "").Replace(string(text))
}
