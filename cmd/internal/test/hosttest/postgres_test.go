//go:build linux

package hosttest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// TestPostgresBehindASandboxPointsToTheMCPTools has the inbox on a server, which a sandboxed shell
// cannot reach. The error points to the MCP tools, which can.
// Rules: SES-2.2, SES-3.1
func TestPostgresBehindASandboxPointsToTheMCPTools(t *testing.T) {
	startPostgres(t)
	each(t, markets(), func(t *testing.T, h market) {
		r, short := newRun(t, h), strings.TrimSuffix(h.name(), "-code")
		r.configure("database: postgres://" + pgtest.User + "@127.0.0.1/postgres?sslmode=disable&schema=" + short + "\n")
		if c, ok := h.(claude); ok {
			r.writeJSON(c.settings(r), object{"sandbox": object{"enabled": true, "failIfUnavailable": true}})
		}
		s := r.setUp().open(h, "app", "app."+short)
		byShell := s.on("MAIL-question", func(read string) call { return h.shell(taught(read, "shell")) })
		byTool := s.on("MAIL-question", func(string) call { return h.tool("reply", object{"id": 1, "text": awkward}) })
		s.gets("MAIL-question")
		r.contains(s.unattended(byShell), "sandbox", "MCP")
		s.unattended(byTool)
		r.stored(s.name, person, awkward)
	})
}

// configure writes the user's configuration.
func (r *run) configure(text string) {
	r.write(filepath.Join(r.home, ".config", "tundish", "config.yml"), "format: 1\n"+text)
}

// startPostgres starts Debian's server. It needs a user with a name, which the tester lacks.
func startPostgres(t *testing.T) {
	t.Helper()
	installed(t)
	folder := t.TempDir()
	for _, name := range []string{"initdb", "postgres"} {
		found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + name)
		if len(found) == 0 {
			t.Skip("PostgreSQL is not installed")
		}
		script := "#!/bin/sh\nexec unshare --map-user nobody " + found[0] + ` "$@"`
		if err := os.WriteFile(filepath.Join(folder, name), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", folder+":"+os.Getenv("PATH"))
	pgtest.Start(t, pgtest.Settings{Hosts: "127.0.0.1/32", Config: []string{"listen_addresses=127.0.0.1"}})
}
