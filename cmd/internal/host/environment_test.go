package host

import (
	"os"
	"path/filepath"
	"testing"
)

// Rules: NAME-4.1
func TestSessionsShellIsToldItsName(t *testing.T) {
	path := filepath.Join(t.TempDir(), "env.sh")
	getenv := func(name string) string { return map[string]string{"CLAUDE_ENV_FILE": path}[name] }
	host, _ := Find("claude-code")
	tell := func(name, want string) {
		t.Helper()
		if err := host.TellShell(name, getenv); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("the file has %q, %v, want %q", got, err, want)
		}
	}
	tell("ann", "export TUNDISH_AS=ann\n")
	tell("ann", "export TUNDISH_AS=ann\n")
	tell("an", "export TUNDISH_AS=ann\nexport TUNDISH_AS=an\n")
	if err := os.WriteFile(path, []byte("export A=1"), 0o600); err != nil {
		t.Fatal(err)
	}
	tell("ann", "export A=1\nexport TUNDISH_AS=ann\n")
	if err := host.TellShell("ann", func(string) string { return t.TempDir() }); err == nil {
		t.Error("a folder was written to")
	}
	other, _ := Find("codex")
	if err := other.TellShell("bob", func(string) string { return path }); err != nil {
		t.Fatal(err)
	}
	tell("ann", "export A=1\nexport TUNDISH_AS=ann\n")
}
