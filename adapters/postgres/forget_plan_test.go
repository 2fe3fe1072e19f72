package postgres_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// If the statistics date from a time at which most records had expired, the server expects a full batch of those, and
// may prefer to join them with the whole table.
// Rules: PG-6.2
func TestForgettingOneRecordReadsFewRows(t *testing.T) {
	for _, records := range []int{1000, 5000, 20000} {
		t.Run(fmt.Sprint(records), func(t *testing.T) {
			p := direct(t).(place)
			store := p.Open(t).(*postgres.Store)
			lane := outbox.Lane{Workspace: "w", Session: "s"}
			expired := outbox.Dedupe{Lane: lane, ClientMessageID: "old", EntryID: "e", AcceptedAt: time.Unix(0, 0), Final: "delivered", EndedAt: time.Unix(0, 0)}
			if err := store.UpdateLane(t.Context(), lane, func(w storage.LaneWriter) error { return w.PutDedupe(expired) }); err != nil {
				t.Fatal(err)
			}

			table := p.schema + ".outbox_dedupe"
			p.server.Query(t, "ALTER TABLE "+table+" SET (autovacuum_enabled = off)")
			p.server.Query(t, "ANALYZE "+table)
			p.server.Query(t, "INSERT INTO "+table+" SELECT 'w', 's' || n, 'id', 'e' || n, '', 9000, 'delivered', 9000 FROM generate_series(1, $1::int) AS n", records)

			forgotten, err := store.Forget(t.Context(), time.Unix(1, 0), 500)
			if err != nil {
				t.Fatal(err)
			}
			if err := store.Close(); err != nil { // the server counts what a connection has read when it ends
				t.Fatal(err)
			}
			for len(p.Left(t)) > 0 {
			}

			if read := p.rowsRead(t); forgotten != 1 || read > 100 {
				t.Errorf("forgetting %d of %d records read %d rows", forgotten, records+1, read)
			}
		})
	}
}
