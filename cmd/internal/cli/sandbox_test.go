package cli

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: SES-3.1
func TestErrorNamesTheSandbox(t *testing.T) {
	closed := filepath.Join(t.TempDir(), "t.db")
	refuses := func(path string) error {
		if path == closed {
			return fs.ErrPermission
		}
		return nil
	}
	const server = "postgres://db.example.com/mail"
	failed := &domain.Error{Code: domain.IO, Text: "it failed", Remedy: "name another database"}
	for _, c := range []struct{ variable, database, want string }{
		{"CODEX_SANDBOX_NETWORK_DISABLED", closed, "the sandbox of Codex CLI keeps"},
		{"SANDBOX_RUNTIME", closed, "tundish init claude-code --allow"},
		{"CODEX_THREAD_ID", closed, "or a missing permission"},
		{"CODEX_SANDBOX", server, "use the MCP tools"},
		{"CODEX_THREAD_ID", server, failed.Remedy},
		{"CODEX_SANDBOX", filepath.Join(t.TempDir(), "t.db"), failed.Remedy},
		{"TERM", closed, failed.Remedy},
	} {
		variables := map[string]string{"HOME": t.TempDir(), c.variable: "1"}
		env := NewEnv(Program{Getenv: func(name string) string { return variables[name] }})
		env.Database = c.database
		if got := env.explainSandbox(failed, refuses).Error(); !strings.Contains(got, c.want) || strings.Contains(got, failed.Remedy) != (c.want == failed.Remedy) {
			t.Errorf("%s with %s: %s", c.database, c.variable, got)
		}
	}
}
