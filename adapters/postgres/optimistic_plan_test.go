package postgres_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// allowEarlierAcks lets a test give a subscription a long history, with negative ids. It discards cached plans, so it
// must run before those are made.
const allowEarlierAcks = "ALTER TABLE S.ack DROP CONSTRAINT ack_has_item"

// A connection keeps the plans of the functions for good, unless new statistics arrive.
// Rules: PG-6.2, PG-6.10
func TestOptimisticTransactionsReadFewRowsOfGrownTables(t *testing.T) {
	short.Skip(t)
	const rows = 20_000
	for _, statistics := range []string{"SELECT", "VACUUM ANALYZE S.item, S.ack, S.lease, S.shown, S.scheduled, S.dedupe, S.subscription, S.binding, S.tundish_state, S.tundish_failure"} {
		p := direct(t).(place)
		run := func(sql string) { p.server.Query(t, strings.ReplaceAll(sql, "S.", p.schema+".")) }
		t.Run(statistics[:6], func(t *testing.T) { // its end closes the connections, so that the server counts their reads
			s := newService(t, p, p.address, inbox.Retention{MaxItems: 5}, "")
			work := func() {
				for n := range 4 {
					s.publishInTransaction()
					s.publish(app.Message{Key: new("k"), Dedupe: fmt.Sprint(n, time.Now()), Payload: []byte(`"fails"`)})
					for range 3 { // the job in the transaction, and two attempts
						<-s.seen
					}
				}
			}
			<-s.seen
			run(allowEarlierAcks)
			run(statistics)
			work()
			s.stop() // a poll would pass over the rows that are not committed yet
			for _, table := range []string{
				"item SELECT -n, 'other', n, 1, 9e9, 'k', '1'", "item SELECT 1e6 + n, 'other', n, 1, NULL, NULL, '1'",
				"ack SELECT 's', -n, 'w', 1, ''", "tundish_state SELECT 'state' || n, 1, 0, ''", failuresOf("s", "-n"), "shown SELECT 's', 'w', -n",
				"lease SELECT 's', -n, '', 1, 9e9, 1, n % 2 = 0", "dedupe SELECT 'q', 'x' || n, n, 0, 9e9",
				"scheduled SELECT n, 'q', 9e9, 5, true, 0, '', 'x' || n, '1'",
			} {
				run(fmt.Sprintf("INSERT INTO S.%s FROM generate_series(1, %d) AS n", table, rows))
			}
			s.start("")
			work()
		})
		eventually(t, "the connections have ended", func() bool { return len(p.Left(t)) == 0 })
		if n := p.rowsRead(t); n >= rows/2 {
			t.Errorf("after %s, 16 jobs read %d rows: %s", statistics[:6], n, p.server.Query(t,
				"SELECT string_agg(indexrelname || ' ' || idx_tup_read, ', ') FROM pg_stat_all_indexes WHERE schemaname = $1", p.schema))
		}
	}
}
