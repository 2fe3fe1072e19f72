package session

import (
	"os/exec"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

// Rules: SES-7.3
func TestTheTerminalGivesTheRole(t *testing.T) {
	with := func(role string) process.Process {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", "echo; read line")
		cmd.Env = []string{"MY_TUNDISH_AS=other", "TUNDISH_AS=" + role}
		_, _ = cmd.StdinPipe()
		ready, _ := cmd.StdoutPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() })
		_, _ = ready.Read(make([]byte, 1))
		return process.Process{ID: cmd.Process.Pid}
	}
	for _, c := range []struct{ terminal, server, hook, want string }{
		{"reviewer", "", "", "reviewer"},
		{"reviewer", "fixer", "fixer", "reviewer"},
		{"", "fixer", "fixer", ""},
		{"", "", "in-the-line", "in-the-line"},
	} {
		h := Hook{Auto: true, Getenv: func(string) string { return c.hook }, roles: rolesOf(with(c.terminal), with(c.server))}
		if got := h.role(); got != c.want {
			t.Errorf("%+v: the role is %q", c, got)
		}
	}
}
