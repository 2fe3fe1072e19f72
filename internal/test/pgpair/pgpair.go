// Package pgpair starts a PostgreSQL server with a standby, for tests of failovers.
package pgpair

import (
	"os/exec"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// Start starts a server and a streaming standby of it, both with the given settings.
func Start(t *testing.T, settings pgtest.Settings) (primary, standby *pgtest.Server) {
	t.Helper()
	settings.Config = append([]string{"wal_level=replica", "max_wal_senders=4"}, settings.Config...)
	primary, standby = pgtest.Start(t, settings), pgtest.Start(t, settings)
	const replaceData = `owner=$(ls -nd "$1" | awk '{print $3}') && rm -r "$1" &&
"$4/pg_basebackup" -D "$1" -h "$2" -U "$3" --write-recovery-conf --checkpoint=fast --no-sync && chown -R "$owner" "$1"`
	programs := primary.Query(t, "SELECT setting FROM pg_config WHERE name = 'BINDIR'")
	backup := exec.CommandContext(t.Context(), "sh", "-c", replaceData, "sh",
		standby.Query(t, "SHOW data_directory"), primary.Query(t, "SHOW unix_socket_directories"), pgtest.User, programs)
	err := standby.Outage(func() {
		if out, err := backup.CombinedOutput(); err != nil {
			t.Fatalf("pg_basebackup: %v\n%s", err, out)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return primary, standby
}
