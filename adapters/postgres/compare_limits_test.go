package postgres_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// limitScene is a queue whose workers have read all items, and which some SQL then changes.
type limitScene struct {
	limits  inbox.Retention
	change  string
	refused bool // the first publish needs a usual transaction
}

func stateRow(name, data string) string {
	return fmt.Sprintf("DELETE FROM tundish_state WHERE name = '%s'; INSERT INTO tundish_state VALUES ('%[1]s', 1, 0, '%s');", name, data)
}

// failureRow returns SQL that stores a failure of an item in the subscription s.
func failureRow(item int) string {
	return fmt.Sprintf(`INSERT INTO tundish_failure (item, subscription, number, round, attempt, at, kind, owner, error)
VALUES (%d, 's', 1, 1, 1, 5, 'error', 'w', 'it fails');`, item)
}

// limitScenes are at the edges of the rules. The time is 1,000,000, and the oldest item has the id 1.
func limitScenes() map[string]limitScene {
	aging, low, high := inbox.Retention{MaxAge: 100}, inbox.Retention{MaxItems: 300}, inbox.Retention{MaxItems: 10_001}
	lease := func(values string) string { return "INSERT INTO lease VALUES ('s', " + values + ");" }
	const old, spared, owners = "UPDATE item SET created = 5 WHERE id < 4;", "failure/spared/q", "retention/q"
	deadLetters := lease("1, 'w', 1, 999999, 3, true") + lease("2, 'w', 1, 999998, 3, true") + lease("4, 'w', 1, 999997, 3, true")
	return map[string]limitScene{
		"at and past the age":       {aging, "UPDATE item SET created = 999900 - (id < 3)::int WHERE id < 6", false},
		"too old, and a dead one":   {aging, old + deadLetters + failureRow(2) + failureRow(4), false},
		"too old, and failed once":  {aging, old + failureRow(3) + failureRow(5), false},
		"too old, and running":      {aging, old + lease("2, 'w', 999999, 1000009, 1, false"), true},
		"too old, and unread":       {aging, old + "UPDATE subscription SET scan = 2", true},
		"unread without subscriber": {aging, old + "UPDATE subscription SET scan = 2; DELETE FROM binding", false},
		"too many old and expired":  {aging, "UPDATE item SET created = 5 WHERE id BETWEEN 100 AND 250; UPDATE item SET expires = 9 WHERE id > 250 OR id < 100", true},
		"a dead letter is removed":  {low, deadLetters, false},
		"dead letters are spared":   {high, deadLetters, false},
		"one is a week old":         {high, lease("1, 'w', 1, 395200, 3, true"), false},
		"one is older":              {high, lease("1, 'w', 1, 395199, 3, true"), true},
		"a retry waits":             {high, lease("1, '', 999999, 1000009, 1, false"), false},
		"a job has run for an hour": {high, lease("1, 'w', 996400, 1000009, 1, false") + lease("3, 'w', 996401, 1000009, 1, false"), false},
		"a record is a day old":     {high, deadLetters + stateRow(spared, `{"through":2,"count":2,"since":913600,"renewal":{}}`), false},
		"a record has doubled":      {high, deadLetters + stateRow(spared, `{"through":2,"count":1003,"since":999000,"renewal":{"through":0,"kept":1,"last_parked":0}}`), false},
		"its dead letters are old":  {high, deadLetters + stateRow(spared, `{"through":2,"count":2,"since":999000,"renewal":{"through":0,"kept":0,"last_parked":395199}}`), false},
		"an earlier release's":      {high, deadLetters + stateRow(spared, `{"through":2,"count":2,"since":999000}`), false},
		"another keeps young items": {high, old + stateRow(owners, `[{"owner":"o","max_items":0,"max_age":100}]`), false},
		"but only so many of them":  {high, stateRow(owners, `[{"owner":"o","max_items":10004,"max_age":100},{"owner":"p","max_items":0,"max_age":1}]`) + "UPDATE item SET created = 999900", false},
		"a release overtakes": {low, `INSERT INTO scheduled VALUES (1, 'q', 9e9, 0, false, 0, '', 'k', '1'), (2, 'q', 5, 0, false, 0, '', 'k', '2'),
(3, 'q', 9e9, 0, false, 0, '', 'k', '3')`, false},
	}
}

// Rules: PG-6.6, RET-2.2, RET-3.2, RET-5.2, RET-6.2, RET-6.3, RET-6.4
func TestOptimisticPublishAppliesLimitsAsAUsualOneDoes(t *testing.T) {
	short.Skip(t)
	for name, scene := range limitScenes() {
		t.Run(name, func(t *testing.T) {
			var dumps [2][]string
			for i, isWrapped := range []bool{false, true} {
				p := newProgram(t, direct(t).(place), 0, scene.limits, isWrapped)
				p.clock.now.Store(1_000_000)
				p.fill(int(max(300, scene.limits.MaxItems)))
				if _, err := p.conn.Exec(t.Context(), "UPDATE counter SET commits = commits + 1; DELETE FROM lease;"+scene.change); err != nil {
					t.Fatal(err)
				}
				var usual []bool
				for range 6 {
					usual = append(usual, p.publishesTheUsualWay())
				}
				if !isWrapped && usual[0] != scene.refused {
					t.Errorf("the first publish took the usual way: %t", usual[0])
				}
				dumps[i] = p.dump()
			}
			if !slices.Equal(dumps[0], dumps[1]) {
				t.Errorf("only optimistic: %q\nonly usual: %q", without(dumps[0], dumps[1]), without(dumps[1], dumps[0]))
			}
		})
	}
}

// publishesTheUsualWay publishes an item, and reports whether that has left no receipt. The item has a dedupe id,
// since a plain one needs no receipt.
func (p *program) publishesTheUsualWay() bool {
	ctx := p.t.Context()
	_, err := p.State(ctx, "any") // the server has answered lately
	done, failed := p.Publish(ctx, app.Message{Queue: "q", Payload: []byte("1"), Dedupe: fmt.Sprint(p.random.Int())})
	if err != nil || failed != nil {
		p.t.Fatal(err, failed)
	}
	return !strings.Contains(p.query("SELECT string_agg(results::text, '') FROM tundish_receipt"), fmt.Sprint("{", done.ID, ","))
}

// Rules: PG-6.6
func TestPublisherOfDelayedJobsIsOptimisticAgainAfterRefusals(t *testing.T) {
	p := newProgram(t, direct(t).(place), 0, inbox.DefaultRetention(), false)
	delay := func() (trips int64) {
		trips = p.store.Trips()
		if _, err := p.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1"), Release: inbox.When{In: 60}}); err != nil {
			t.Fatal(err)
		}
		return p.store.Trips() - trips
	}
	if _, err := p.conn.Exec(t.Context(), "INSERT INTO scheduled VALUES (-1, 'other', 9e9, 9e9, true, 0, '', NULL, '1')"); err != nil { // by a wrong clock
		t.Fatal(err)
	}
	refused := min(delay(), delay(), delay())
	if _, err := p.conn.Exec(t.Context(), "DELETE FROM scheduled"); err != nil {
		t.Fatal(err)
	}
	p.clock.now.Add(1)
	if later := min(delay(), delay(), delay()); refused == 1 || later != 1 {
		t.Errorf("a publish took %d round trips at first, and %d a second later", refused, later)
	}
}

// Rules: RET-5.1
func TestManyReplicasDoNotKeepDisplacingEachOthersLimits(t *testing.T) {
	p := newProgram(t, direct(t).(place), 0, inbox.Retention{MaxItems: 20_000}, false)
	var replicas []*app.Inbox
	for n := range 20 {
		o := p.options
		o.Owner = func() string { return fmt.Sprint("host", n) }
		replica, err := app.New(o)
		if err != nil {
			t.Fatal(err)
		}
		replicas = append(replicas, replica)
	}
	var versions []string
	for range 3 {
		for _, replica := range replicas {
			if _, err := replica.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1")}); err != nil {
				t.Fatal(err)
			}
		}
		versions = append(versions, p.query("SELECT version FROM tundish_state WHERE name = 'retention/q'"))
	}
	if versions[1] != versions[2] || versions[0] == "" {
		t.Errorf("after each round, the remembered limits had the versions %q", versions)
	}
}
