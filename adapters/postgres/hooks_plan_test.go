package postgres_test

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// With one large workspace, the statistics say that nearly every record belongs to whichever workspace is asked for.
// With many, the server must not visit each of them.
// Rules: OUT-7.12
func TestFindingOwnHooksReadsFewOfThoseOfOthers(t *testing.T) {
	for name, otherWorkspace := range map[string]string{"in one workspace": "'other'", "in many": "'other-' || n"} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			store := p.Open(t).(*postgres.Store)
			own := outbox.Entry{ID: "own", WorkspaceID: "my-1", SessionID: "s", Status: outbox.StatusDelivering}
			record := storage.DeliveredRecord{Entry: own, At: time.Unix(9000, 0)}
			if err := store.UpdateLane(t.Context(), own.Lane(), func(w storage.LaneWriter) error { return w.PutDelivered(record) }); err != nil {
				t.Fatal(err)
			}

			table := p.schema + ".outbox_delivered"
			p.server.Query(t, "ALTER TABLE "+table+" SET (autovacuum_enabled = off)")
			p.server.Query(t, "INSERT INTO "+table+" SELECT copy.* FROM "+table+` AS d, generate_series(1, 20000) AS n,
jsonb_populate_record(d, jsonb_build_object('id', n, 'delivered_ms', n, 'workspace', `+otherWorkspace+")) AS copy")
			p.server.Query(t, "ANALYZE "+table)

			filter := storage.WorkspaceFilter{Wants: func(name string) bool { return strings.HasPrefix(name, "my-") }, Prefixes: []string{"my-"}}
			var due []storage.DeliveredRecord
			err := store.ViewOutbox(t.Context(), func(r storage.OutboxReader) (err error) {
				for i := 0; i < 10 && err == nil; i++ { // the server may choose another plan after the fifth time
					due, err = r.DueHooks(filter, time.Now(), time.Now(), 100)
				}
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := store.Close(); err != nil { // the server counts what a connection has read when it ends
				t.Fatal(err)
			}
			for len(p.Left(t)) > 0 {
			}

			if read := p.rowsRead(t); len(due) != 1 || read > 200 {
				t.Errorf("ten searches have found %d hooks each, and read %d rows", len(due), read)
			}
		})
	}
}
