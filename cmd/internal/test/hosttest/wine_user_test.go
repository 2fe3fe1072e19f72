//go:build linux

package hosttest_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// TestWineWakesTheAgentOfAnAbsentUser has an agent with instructions. It is woken by a pass that it
// asked for. Its question runs the user's notification command, and the user answers on the page.
func TestWineWakesTheAgentOfAnAbsentUser(t *testing.T) {
	w := newWineRun(t)
	repo := w.withGitHub("notify:\r\n  command: ['" + wineTundish + "', send, phone, --as, bell]\r\n")
	w.write(claude{}.settings(w.run), `{"permissions": {"defaultMode": "default"}}`)
	t.Log(w.tundish("init", "claude-code", "--github", "--wake", "--allow", "--instructions", "--yes"))
	s := w.openClaude()
	w.contains(s.last().text(), instructed)
	_, user, _ := strings.Cut(s.last().text(), "Your user is ")
	user = strings.TrimRight(strings.Fields(user)[0], ".,;:")

	w.git("app", "update-ref", "-m", "update by push", "refs/remotes/origin/"+branch, "HEAD")
	repo.Reset(branch, w.command(w.env, "git", "rev-parse", "HEAD"), githubtest.Login)
	job := repo.Run(branch, "CI", "test").Job("test")
	w.contains(s.unattended(s.order(powerShell("tundish ci"))), "End your turn")
	job.Pass()
	s.reads("have finished and passed")

	const question = "May I merge, Zoë?"
	asked := s.order(powerShell("tundish send " + user + " --wait 2m '" + question + "'"))
	w.until("the user is notified", func() bool {
		return strings.Contains(w.tundish("list", "mail:phone"), "app.claude waits for your answer: "+question)
	})
	b := w.browseWith(w.wine, wineTundish)
	b.write(b.see("/"), "reply", "Sí, go on.")
	w.contains(s.unattended(asked), "Sí, go on.")
	if n := strings.Count(w.tundish("list", "mail:phone"), question); n != 1 {
		t.Errorf("the user was notified %d times", n)
	}
	w.contains(w.tundish("doctor"), "has sent a test", "say what mail may ask")

	b.server.kill()
	w.killClaude()
	w.tundish("init", "claude-code", "--remove")
	if left, _ := filepath.Glob(filepath.Join(w.home, ".claude/rules/*")); left != nil {
		t.Errorf("%q are left", left)
	}
}

// TestWineRunsTheOutboxAndARestore sends a prompt to a program, and restores a backup while the
// page is served.
// Rules: WIN-4.1
func TestWineRunsTheOutboxAndARestore(t *testing.T) {
	w := newWineRun(t)
	const received, backup = wineHome + `\reçu 日本.db`, wineHome + `\copie d'été.db`
	w.tundish("outbox", "accept", "web", "s1", "Run the tests, Zoë.")
	route := `exec:"` + wineTundish + `" publish prompts --db "` + received + `"`
	w.contains(w.tundish("outbox", "run", "--once", "--deliver", route), "delivered 1")
	w.contains(w.tundish("list", "prompts", "--db", received), "Run the tests, Zoë.")

	w.tundish("send", "bob", "before the backup", "--as", "ann")
	b := w.browseWith(w.wine, wineTundish)
	w.tundish("backup", backup)
	w.tundish("send", "bob", "after the backup", "--as", "ann")
	t.Log(w.tundish("restore", backup, "--yes"))
	for _, got := range []string{w.tundish("list", "mail:bob"), b.see("/queue?name=mail:bob")} {
		if !strings.Contains(got, "before the backup") || strings.Contains(got, "after the backup") {
			t.Errorf("after the restore there is\n%s", got)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(w.home, ".local/state/tundish/*.part*")); left != nil {
		t.Errorf("%q are left", left)
	}
	w.tundish("init", "claude-code", "--yes")
	w.contains(w.tundish("doctor"), "is sound")
}
