//go:build linux || darwin

package process

import (
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// The system tells what it takes to tell the terminals of Codex apart.
// Rules: WAKE-7.1
func TestSystemReportsWhatTellsTerminalsApart(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec 3>a.lock; echo; read line")
	cmd.Dir = t.TempDir()
	input, _ := cmd.StdinPipe()
	ready, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	_, _ = ready.Read(make([]byte, 1))
	p, _ := Of(cmd.Process.Pid)
	if !Runs(p.ID) || p.Folder != git.Resolve(cmd.Dir) || !slices.Contains(p.Args, cmd.Args[2]) || !slices.Contains(OpenFiles(p.ID), "a.lock") {
		t.Errorf("%+v has %q open", p, OpenFiles(p.ID))
	}
	_ = input.Close()
	for end := time.Now().Add(time.Minute); Runs(p.ID); <-time.After(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("it counts as running until its exit code is read")
		}
	}
}
