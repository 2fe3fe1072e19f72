package postgres_test

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// Each publish applies a limit, so it reads the queue's subscriptions and bindings too.
// Rules: PG-6.19
func TestJobReadsNoOldVersionsBesideASnapshot(t *testing.T) {
	short.Skip(t)
	q := newLockQueue(t, ownServer(t, "shared_preload_libraries=pg_stat_statements"))
	s := newService(t, q.place, q.address, inbox.Retention{MaxItems: 5}, "")
	q.exec("CREATE EXTENSION pg_stat_statements SCHEMA public")
	pagesOfEachStatement := func() (pages int) {
		for round := range 2 { // the first one renews the plans
			q.exec("SELECT public.pg_stat_statements_reset()")
			for n := range 20 {
				s.publish(app.Message{Key: new(fmt.Sprint(round, n))})
				<-s.seen
			}
		}
		pages, _ = strconv.Atoi(q.value("SELECT sum(shared_blks_hit / calls) FROM public.pg_stat_statements WHERE calls >= 5"))
		return pages
	}
	before := pagesOfEachStatement()

	newLockQueue(t, q.place).exec("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
	for table, column := range map[string]string{"counter": "commits", "queue": "kept", "subscription": "scan", "binding": "position"} {
		q.exec(fmt.Sprintf(`DO $$ DECLARE live tid; BEGIN
  PERFORM pg_advisory_xact_lock%s;
  live := (SELECT ctid FROM %s);
  SET LOCAL enable_seqscan = off;
  WHILE live < '(150,0)' LOOP UPDATE %[2]s SET %[3]s = %[3]s WHERE ctid = live RETURNING ctid INTO live; END LOOP;
END $$`, inboxLock, table, column))
	}
	if after := pagesOfEachStatement(); before == 0 || after >= before+100 {
		t.Errorf("the statements of a job visited %d pages before, and %d with 150 pages of versions in each table", before, after)
	}
}

// Rules: PG-6.19, PG-6.3
func TestReaderCountsEachOfFewOrManyQueues(t *testing.T) {
	q := newLockQueue(t, direct(t).(place))
	c := q.replica(q.address)
	for _, queues := range []int64{50, 51, 60} {
		q.exec(fmt.Sprintf("DELETE FROM queue; INSERT INTO queue SELECT n, n, n, n FROM generate_series(1, %d) AS n", queues))
		err := c.store.View(t.Context(), func(r storage.Reader) error {
			for n := range queues + 1 {
				if got, err := r.Count(fmt.Sprint(n)); got != n || err != nil {
					t.Errorf("queue %d of %d has %d items: %v", n, queues, got, err)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
