package main_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// No session is open, so only the question keeps the notifier running.
// Rules: HEAL-3.4
func TestOnlyALongRefusalOfTheServerNotifies(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	server := pgtest.Start(t, pgtest.Settings{})
	server.Query(t, "CREATE ROLE olga LOGIN SUPERUSER")
	u := newUnattended(t, builds[0], "claude-code")
	u.guide.env = append(u.guide.env, clientEnv(t, server.Address(""))...)
	u.write("c.yml", "format: 1\ndatabase: postgres://olga@/postgres?schema=night\n")
	u.write("home/.config/tundish/config.yml", "format: 1\nnotify: {as: ann, command: [sh, -c, 'cat >>"+u.path("notified")+"']}\n")
	count := func(text string) int { return strings.Count(u.notified(), text) }
	u.run("tundish send ann --as bot --wait 10m QUESTION >asker 2>&1 &")
	u.await("the question is notified", func() bool { return count("QUESTION") > 0 })

	const alarm = "the database cannot be read"
	hasAlarm := func() bool { return count(alarm) > 0 }
	server.Query(t, "ALTER ROLE olga NOLOGIN")
	server.Query(t, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'olga'")
	if holdsWithinAMinute(hasAlarm) {
		t.Fatal("the user was notified within a minute")
	}
	if !holdsWithinAMinute(hasAlarm) {
		u.await("the user is notified", hasAlarm)
	}

	server.Query(t, "ALTER ROLE olga LOGIN")
	u.run("tundish send ann --as bot AFTERWARDS")
	u.await("the next message is notified", func() bool { return count("AFTERWARDS") > 0 })
	if count(alarm) != 1 || count("QUESTION") != 1 {
		t.Errorf("the notifications are %q", u.notified())
	}
}
