package postgres_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// Of each four leases, one is running, one is due for a retry, one was the last attempt, and one is parked.
func TestOverviewReadsFewOpenLeasesOnceAndCountsMany(t *testing.T) {
	short.Skip(t)
	trips := map[int64]int64{}
	for _, each := range []int64{10, 90, 400} {
		p := pausingProgram(t, direct(t).(place), false)
		_, err := p.conn.Exec(t.Context(), fmt.Sprintf(`DELETE FROM lease; UPDATE subscription SET scan = %d;
INSERT INTO lease SELECT 's', n, 'worker', 5, CASE n %% 4 WHEN 0 THEN 9e9 ELSE 6 END, CASE n %% 4 WHEN 2 THEN 5 ELSE 1 END, n %% 4 = 3
FROM generate_series(1, %[1]d) AS n`, 4*each))
		if err != nil {
			t.Fatal(err)
		}
		_, _ = p.Overview(t.Context()) // it uses up what the pull has left to prefetch
		before := p.store.Trips()
		overview, err := p.Overview(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		trips[each] = p.store.Trips() - before
		s := overview.Subscriptions[0]
		got := []int64{s.Running, s.Leased, s.Unread, s.Parked, int64(len(s.ParkedItems))}
		if diff := cmp.Diff([]int64{each, each, each, 2 * each, min(2*each, 100)}, got); diff != "" {
			t.Errorf("%d of each (-want +got):\n%s", each, diff)
		}
	}
	if trips[90] != trips[10] || trips[400] != trips[10]+5 { // the list of leases is never read twice
		t.Errorf("the round trips by the number of leases are %v", trips)
	}
}

// Agents reads the same figures as an overview, except for the ages of unfinished jobs.
// Rules: VIEW-9.11
func TestUnfinishedAgeReadsFewRowsOfDeadLettersAndRetries(t *testing.T) {
	short.Skip(t)
	const pile = 12_000 // the first half is dead, and the second waits for its retries
	p := direct(t).(place)
	p.subscribeWorker(t)
	for _, statement := range []string{
		"ALTER TABLE S.lease SET (autovacuum_enabled = off)", "ALTER TABLE S.item SET (autovacuum_enabled = off)",
		"INSERT INTO S.item SELECT n, 'q', n, CASE WHEN n <= PILE / 2 THEN 800 ELSE 900 END, NULL, NULL, '1' FROM generate_series(1, PILE) AS n",
		"INSERT INTO S.lease SELECT 's', n, '', 900, 9000, 1, n <= PILE / 2 FROM generate_series(1, PILE) AS n",
		"INSERT INTO S.queue VALUES ('q', PILE, PILE, PILE)", "UPDATE S.counter SET item = PILE", "UPDATE S.subscription SET scan = PILE",
	} {
		p.server.Query(t, strings.NewReplacer("S.", p.schema+".", "PILE", strconv.Itoa(pile)).Replace(statement))
	}
	rowsOf := func(read func(*app.Inbox) error) int {
		before := p.rowsRead(t)
		p.withInbox(t, func(in *app.Inbox, _ storage.Store) error { return read(in) })
		return p.rowsRead(t) - before
	}

	for _, statistics := range []string{"no", "new"} {
		var overview app.Overview
		without := rowsOf(func(in *app.Inbox) error { return onlyError(app.InternalOf(in).Agents(t.Context())) })
		with := rowsOf(func(in *app.Inbox) (err error) {
			overview, err = in.Overview(t.Context())
			return err
		})
		if age := overview.Subscriptions[0].UnfinishedAge; age != 100 || with > without+20 {
			t.Errorf("with %s statistics, the age is %d, and the server read %d rows instead of %d", statistics, age, with, without)
		}
		p.server.Query(t, "ANALYZE "+p.schema+".lease, "+p.schema+".item")
	}
}

// Rules: PG-6.2
func TestBacklogOfAQueueIsCountedWithoutReadingOthers(t *testing.T) {
	short.Skip(t)
	const items = 10_000 // in each queue
	p := direct(t).(place)
	p.subscribeWorker(t)
	for _, sql := range []string{
		"INSERT INTO %s.item SELECT n + 100, 'q' || n / %d, n, 5, NULL, NULL, repeat('1', 200)::bytea FROM generate_series(0, 3 * %[2]d - 1) AS n",
		"INSERT INTO %s.queue (name, kept, newest, next_seq) VALUES ('q2', %d, 3 * %[2]d + 99, 3 * %[2]d)",
	} {
		p.server.Query(t, fmt.Sprintf(sql, p.schema, items))
	}
	p.server.Query(t, "ANALYZE "+p.schema+".item")
	before := p.rowsRead(t)
	p.withInbox(t, func(_ *app.Inbox, store storage.Store) error {
		return store.View(t.Context(), func(r storage.Reader) error {
			backlogs, err := r.Backlogs([]storage.QueuePosition{{Queue: "q2"}})
			if backlogs[0].Count != items {
				t.Errorf("the backlog is %+v", backlogs[0])
			}
			return err
		})
	})
	if n := p.rowsRead(t) - before; n >= items {
		t.Errorf("it has read %d rows", n)
	}
}
