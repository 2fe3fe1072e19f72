package postgres_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// The queue has the items 1 to 8, and the worker of its subscription has left. Five more push the first five out.
// Rules: PG-6.6, RET-2.4, RET-3.2
func TestOptimisticPublishCountsDroppedJobsAsAUsualOneDoes(t *testing.T) {
	const (
		another     = "INSERT INTO subscription SELECT 'other', queue, rules, 3, 7, 0, 0, '' FROM subscription"
		addBinding  = "INSERT INTO binding SELECT name, 'w', 0, -1, 0, 0, 0, 0, '', 0, 0 FROM subscription"
		setShareAll = `UPDATE subscription SET rules = replace(rules, '"share":"one"', '"share":"all"')`
	)
	for name, test := range map[string]struct {
		queue, change string
		wantDropped   string // of each subscription
		isOptimistic  bool
	}{
		"no job was read":       {change: "SELECT", wantDropped: "5", isOptimistic: true},
		"some were read":        {change: "UPDATE subscription SET scan = 2; INSERT INTO ack VALUES ('s', 2, 'w', 1, '')", wantDropped: "3", isOptimistic: true},
		"all were read":         {change: "UPDATE subscription SET scan = 8", wantDropped: "0", isOptimistic: true},
		"two subscriptions":     {change: another, wantDropped: "9 5", isOptimistic: true},
		"a suspended worker":    {change: addBinding, wantDropped: "5", isOptimistic: true},
		"share all":             {change: setShareAll, wantDropped: "0", isOptimistic: true},
		"share all, suspended":  {change: setShareAll + ";" + addBinding, wantDropped: "0"},
		"an ack after the scan": {change: "INSERT INTO ack VALUES ('s', 2, 'w', 1, '')", wantDropped: "4"},
		"an open lease":         {change: "UPDATE subscription SET scan = 2; INSERT INTO lease VALUES ('s', 2, '', 1, 2, 1, false)", wantDropped: "4"},
		"a dead letter":         {change: "INSERT INTO lease VALUES ('s', 2, '', 1, 2, 3, true)", wantDropped: "4"},
		"a filter":              {change: `UPDATE subscription SET rules = replace(rules, '"share"', '"filter":".id > 2","share"')`, wantDropped: "3"},
		"a mailbox":             {queue: "mail:bob", change: "SELECT", wantDropped: "5"},
	} {
		t.Run(name, func(t *testing.T) {
			queue := cmp.Or(test.queue, "q")
			run := func(isWrapped bool) (_ *program, trips int64) {
				p := newProgram(t, direct(t).(place), 0, inbox.Retention{MaxItems: 8}, isWrapped)
				draft := must(p.Prepare(t.Context(), app.Message{Queue: queue, Payload: []byte("1")}))
				must(p.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: new(leasing(queue, 3))}))
				for range 8 {
					must(p.PublishAll(t.Context(), queue, []app.Draft{draft}))
				}
				must(p.conn.Exec(t.Context(), "DELETE FROM binding; "+test.change))

				before := p.store.Trips()
				must(p.PublishAll(t.Context(), queue, slices.Repeat([]app.Draft{draft}, 5)))
				return p, p.store.Trips() - before
			}
			optimistic, trips := run(false)
			usual, usualTrips := run(true)

			if got := optimistic.query("SELECT string_agg(dropped::text, ' ' ORDER BY name) FROM subscription"); got != test.wantDropped {
				t.Errorf("got the counts %s, want %s", got, test.wantDropped)
			}
			if rows, wanted := optimistic.dump(), usual.dump(); !slices.Equal(rows, wanted) {
				t.Errorf("only optimistic: %q\nonly usual: %q", without(rows, wanted), without(wanted, rows))
			}
			if test.isOptimistic && trips >= usualTrips {
				t.Errorf("%d round trips, and %d in the usual way", trips, usualTrips)
			}
		})
	}
}
