package postgres_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// The copy has the same server, timeline and object ids of tables.
// Rules: PG-14.1, PG-14.3
func TestARunningProcessNoticesACopyMadeWithTemplate(t *testing.T) {
	for name, hidesTimeline := range map[string]bool{"the timeline is told": false, "the timeline is hidden": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := pgtest.Start(t, pgtest.Settings{})
			if hidesTimeline {
				server.Query(t, "REVOKE EXECUTE ON FUNCTION pg_walfile_name FROM PUBLIC")
			}
			server.Query(t, "CREATE ROLE app LOGIN")
			copyDatabase(t, server, "postgres", "mail")
			c := newClient(t, strings.Replace(server.Address("s"), "/postgres?", "/mail?", 1)+"&user=app")
			c.publish(t)
			copyDatabase(t, server, "mail", "backup")
			if id := c.publish(t); id != 2 {
				t.Errorf("in the original, the second id is %d", id)
			}
			copyDatabase(t, server, "backup", "mail")
			if id := c.publish(t); id <= 2 {
				t.Errorf("in the copy, the id is %d", id)
			}
			if found, err := c.store.Inspect(t.Context()); err != nil || (len(found.Warnings) > 0) != hidesTimeline {
				t.Errorf("the warnings are %v: %v", found.Warnings, err)
			}
		})
	}
}

// copyDatabase ends the connections to mail, and replaces a database with a copy of another. The role app
// owns the copy.
func copyDatabase(t *testing.T, server *pgtest.Server, from, to string) {
	t.Helper()
	server.Query(t, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = 'mail'")
	server.Query(t, "DROP DATABASE IF EXISTS "+to)
	server.Query(t, "CREATE DATABASE "+to+" OWNER app TEMPLATE "+from)
}
