//go:build unix

package git

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/internal/domain/session"
)

func TestAPartialCloneStartsNoProgram(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	home := t.TempDir()
	t.Setenv("HOME", home)
	script := exec.CommandContext(t.Context(), "sh", "-ec", `git init -qb main . && git remote add -t main origin git@example.test:me/app.git
		git config remote.origin.promisor true && git config core.sshCommand 'touch "$HOME/ran"; false'
		echo 1212121212121212121212121212121212121212 >.git/refs/heads/topic`)
	script.Dir = home
	if out, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if _, err := Pushes(t.Context(), session.Call{Lines: []string{"git push origin topic"}, Folder: home}, home, home, false); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(home, "ran")); err == nil {
		t.Error("git has started the program that the repository names")
	}
}
