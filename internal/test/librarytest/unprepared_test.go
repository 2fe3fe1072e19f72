package librarytest

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// The role has its rights from groups, so Prepare need not grant it any.
// Rules: PG-16.4
func TestServiceCannotOpenAnOlderSchemaUntilItIsPrepared(t *testing.T) {
	short.Skip(t)
	server := pgtest.Shared(t)
	firstSchema := string(must(os.ReadFile("../../../adapters/postgres/internal/schema/0001.sql")))
	server.Query(t, "DO $create$ BEGIN CREATE SCHEMA unprepared; SET LOCAL search_path = unprepared; EXECUTE $first$"+firstSchema+
		"$first$; UPDATE tundish SET version = 1; END $create$")
	server.Query(t, "CREATE ROLE unprepared LOGIN IN ROLE pg_read_all_data, pg_write_all_data")
	defer server.Query(t, "DROP ROLE unprepared")
	address := server.Address("unprepared")
	options := tundish.Options{Database: address + "&user=unprepared", NoConfig: true}

	if _, err := tundish.Open(t.Context(), options); !errors.Is(err, storage.ErrNotPrepared) || !strings.HasSuffix(err.Error(), "' prepare") {
		t.Errorf("before prepare, Open returns %v", err)
	}

	owner := must(postgres.Open(address))
	defer owner.Close()
	must(owner.Prepare(t.Context()))
	box := must(tundish.Open(t.Context(), options))
	defer box.Close()
	for range 3 {
		must(box.Publish(t.Context(), message("q", "2")))
	}
}
