//go:build unix

package main_test

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/isolated"
	"github.com/tundish-go/tundish/internal/test/short"
)

// hosted is a user's home, and a distant server that wants a password.
type hosted struct {
	*testing.T
	server       *pgtest.Server
	link         *pgtest.Distant
	home, config string
}

func (h hosted) setPassword(password string) {
	h.server.Query(h, "ALTER ROLE olga PASSWORD '"+password+"'")
	text := "format: 1\ndatabase: postgresql://olga:" + password + "@" + h.link.Host + "/postgres?sslmode=disable&pgbouncer=true\n"
	if err := os.WriteFile(h.config, []byte(text), 0o600); err != nil {
		h.Fatal(err)
	}
}

func (h hosted) command(words string) *exec.Cmd {
	cmd := exec.CommandContext(h.Context(), builds[0].path, append(strings.Fields(words), "--config", h.config)...)
	cmd.Dir, cmd.Env = h.home, []string{"HOME=" + h.home, isolated.HiddenConfiguration(), isolated.PatientHooks, "PATH=" + os.Getenv("PATH"), "CLAUDE_CODE_ENTRYPOINT=cli", fmt.Sprint("CLAUDE_PID=", os.Getpid())}
	return cmd
}

func (h hosted) expect(words, stdin, want string) {
	h.Helper()
	cmd := h.command(words)
	cmd.Stdin = strings.NewReader(stdin)
	if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) || strings.Contains(string(out), "s3cret") {
		h.Errorf("%s says %s", words, out)
	}
}

// hook checks that a hook would end in time at 200 ms. TCP and TLS add three round trips.
func (h hosted) hook(flags, event, want string) {
	h.Helper()
	h.link.Trips.Store(3)
	h.expect("pull --due --hook claude-code --timeout 1m "+flags, `{"session_id":"s","hook_event_name":"`+event+`"}`, want)
	if n := h.link.Trips.Load(); n > 21 {
		h.Errorf("%s at %s took %d round trips", flags, event, n)
	}
}

// Rules: SRV-1.6, SRV-3.4, PG-6.4
func TestHostedServerWorksWithAConfiguredPassword(t *testing.T) {
	short.Skip(t)
	h := hosted{T: t, server: pgtest.Start(t, pgtest.Settings{}), home: t.TempDir()}
	h.link, h.config = h.server.Distant(t, false, 100*time.Millisecond), filepath.Join(h.home, "config.yml")
	h.server.Query(t, "CREATE ROLE olga LOGIN SUPERUSER")
	h.server.Query(t, "COPY (VALUES ('local all olga scram-sha-256'), ('local postgres all trust')) TO '"+h.server.Query(t, "SHOW hba_file")+"'")
	h.server.Query(t, "SELECT pg_reload_conf()")
	h.setPassword("s3cret")

	h.expect("send fixer first --as planner", "", "1")
	h.hook("--auto --plugin", "SessionStart", "This session gets the mail")
	h.expect("send claude-code second --as planner", "", "2")
	h.hook("--auto --plugin", "UserPromptSubmit", "second")
	h.hook("--as fixer", "UserPromptSubmit", "first")

	h.expect("init claude-code --as fixer --yes", "", "settings.json")
	h.expect("doctor", "", "is sound")
	h.expect("backup b.db", "", "/postgres?sslmode=disable'")
	h.expect("status --db postgres://olga@"+h.link.Host+"/postgres?sslmode=disable&schema=other", "", "the server wants a password")

	follow := startStay(t, h.command("follow --due --as fixer"))
	h.expect("send fixer third --as planner", "", "3")
	follow.await(follow.stdout, "third")
	h.setPassword("s3cret2")
	h.server.Query(t, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'olga'")
	h.expect("send fixer fourth --as planner", "", "4")
	follow.await(follow.stdout, "fourth")
	h.server.Query(t, "ALTER ROLE olga PASSWORD 'other'")
	h.expect("status", "", "with the password in the configuration")

	err := filepath.WalkDir(h.home, func(path string, _ fs.DirEntry, err error) error {
		if text, _ := os.ReadFile(path); path != h.config && strings.Contains(path+string(text), "s3cret") {
			t.Errorf("%s has the password", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
