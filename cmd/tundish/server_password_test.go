//go:build unix

package main_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Processes that stay go on when the server does not accept their password for a time. They
// read a new one from the password file. One that starts with a wrong password ends at once.
// Rules: SRV-3.4
func TestProcessesOutliveAChangeOfPassword(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{})
	server.Query(t, "CREATE ROLE olga LOGIN SUPERUSER PASSWORD 'old'")
	rules := server.Query(t, "SHOW hba_file")
	server.Query(t, "COPY (VALUES ('local all olga scram-sha-256'), ('local postgres all trust')) TO '"+rules+"'")
	server.Query(t, "SELECT pg_reload_conf()")

	passwords := filepath.Join(t.TempDir(), "pgpass")
	remember := func(password string) {
		if err := os.WriteFile(passwords, []byte("localhost:*:*:olga:"+password+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	remember("old")
	b, db := builds[0], "--db=postgres://olga@/postgres?schema=stay"
	b.env = append(clientEnv(t, server.Address("")), "PGPASSFILE="+passwords)
	follow, lines, wait, agent := startAll(t, b, db)
	lines.publish("before")
	follow.await(follow.stdout, "before")
	if text, failed := tool(t, agent, "publish", named{"queue": "q", "payload": "a call"}); failed {
		t.Error(text)
	}

	server.Query(t, "ALTER ROLE olga PASSWORD 'new'")
	server.Query(t, "SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE usename = 'olga'") // waits until they have ended
	lines.publish("while the password is wrong")
	for _, s := range []*stay{lines, follow, wait} {
		s.await(s.stderr, "tundish goes on when the server is back")
	}
	late := startStay(t, command(t, b, t.TempDir(), "follow", "all", "--as", "b", db))
	late.await(late.stderr, "the server does not accept the user with the password")
	if err := late.cmd.Wait(); err == nil {
		t.Error("follow began with a wrong password")
	}

	remember("new")
	follow.await(follow.stdout, "while the password is wrong")
	if text, failed := tool(t, agent, "publish", named{"queue": "q", "payload": "another call"}); failed {
		t.Error(text)
	}
	run(t, b, t.TempDir(), "", "outbox", "accept", "web", "ses", "a prompt", db)
	follow.await(follow.stdout, "a prompt")
	run(t, b, t.TempDir(), "", "publish", "w", "1", db)
	if err := wait.cmd.Wait(); err != nil {
		t.Errorf("wait ended with %v", err)
	}
}
