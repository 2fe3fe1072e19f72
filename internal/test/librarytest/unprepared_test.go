package librarytest

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: PG-16.4
func TestServiceOnAnUnpreparedSchemaWorksAndLogsTheCommandOnce(t *testing.T) {
	short.Skip(t)
	server := pgtest.Shared(t)
	address := server.Address("unprepared")
	must(open(t, address).Publish(t.Context(), message("q", "1")))
	server.Query(t, "CREATE ROLE unprepared LOGIN IN ROLE pg_read_all_data, pg_write_all_data")
	defer server.Query(t, "DROP ROLE unprepared")
	server.Query(t, "DROP PROCEDURE unprepared.group_commit_3")

	var log strings.Builder
	box := must(tundish.Open(t.Context(), tundish.Options{Database: address + "&user=unprepared", NoConfig: true, Log: slog.New(slog.NewTextHandler(&log, nil))}))
	defer box.Close()
	for range 3 {
		must(box.Publish(t.Context(), message("q", "2")))
	}
	equal(t, "commands in "+log.String(), strings.Count(log.String(), "' prepare"), 1)
}
