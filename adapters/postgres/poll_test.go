package postgres_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// waitingTurn returns SQL that leaves the request of a turn, as if that had arrived so many seconds before each poll.
// A view takes the table's place, so that the speed of the test does not matter.
func waitingTurn(subscription string, wanted int, releases bool, age int) string {
	return fmt.Sprintf(`DROP TABLE tundish_request; CREATE VIEW tundish_request AS
SELECT ((extract(epoch FROM clock_timestamp()) - %d) * 1000000)::bigint AS arrived,
  json_populate_record(NULL::tundish_turn_call, '{"_sub": %q, "_wanted": %d}') AS turn,
  CASE WHEN %t THEN json_populate_record(NULL::tundish_publish_call, '{"_now": 1}') END AS publish;`, age, subscription, wanted, releases)
}

// Rules: PG-6.21, PG-9.1
func TestPollTellsInOneRoundTripWhetherATurnWouldFindWork(t *testing.T) {
	short.Skip(t)
	const (
		noNewJobs = "UPDATE subscription SET scan = 4;"
		noRetries = "DELETE FROM lease;"
		idle      = noNewJobs + noRetries
		due       = "INSERT INTO scheduled VALUES (1, 'q', 5, 5, true, 0, '', NULL, '1');"
	)
	for name, row := range map[string]struct {
		change   string
		isPaused bool
		want     *storage.Prospect // nil if a snapshot must tell
	}{
		"nothing":                  {change: idle, want: &storage.Prospect{Position: 4}},
		"new jobs":                 {change: noRetries, want: &storage.Prospect{Position: 1, HasNew: true}},
		"a pause":                  {change: noRetries, isPaused: true, want: &storage.Prospect{Position: 1, HasNew: true, IsPaused: true}},
		"a retry":                  {change: noNewJobs, want: &storage.Prospect{Position: 4, HasRetry: true}},
		"a running job":            {change: noNewJobs + "UPDATE lease SET until = 9e9", want: &storage.Prospect{Position: 4}},
		"a dead letter":            {change: noNewJobs + "UPDATE lease SET parked = true", want: &storage.Prospect{Position: 4}},
		"a lease by a wrong clock": {change: noNewJobs + "UPDATE lease SET granted = 8e9, until = 9e9", want: &storage.Prospect{Position: 4, HasRetry: true}},
		"a count":                  {change: idle + "UPDATE binding SET dropped = 1", want: &storage.Prospect{Position: 4, HasReport: true}},
		"a due message":            {change: idle + due, want: &storage.Prospect{Position: 4, HasDue: true}},
		"a later message":          {change: idle + due + "UPDATE scheduled SET at = 9e9", want: &storage.Prospect{Position: 4}},
		"another queue's message":  {change: idle + due + "UPDATE scheduled SET queue = 'r'", want: &storage.Prospect{Position: 4}},
		"a turn for all jobs":      {change: noRetries + due + waitingTurn("s", 3, false, 0), want: &storage.Prospect{Position: 1, HasDue: true}},
		"a turn for too few":       {change: noRetries + due + waitingTurn("s", 2, true, 0), want: &storage.Prospect{Position: 1, HasNew: true}},
		"an abandoned turn":        {change: noRetries + waitingTurn("s", 3, false, 5), want: &storage.Prospect{Position: 1, HasNew: true}},
		"a turn of another":        {change: noRetries + waitingTurn("t", 3, false, 0), want: &storage.Prospect{Position: 1, HasNew: true}},
		"a delay by a wrong clock": {change: due + "UPDATE scheduled SET made = 8e9, at = 9e9"},
		"other rules":              {change: "UPDATE subscription SET rules = '{}'"},
		"no binding":               {change: "DELETE FROM binding"},
		"a newer schema":           {change: "UPDATE tundish SET version = 99"},
		"a missing function":       {change: "DROP FUNCTION tundish_poll"},
	} {
		p := pausingProgram(t, pooled(t).(place), false)
		if err := errors.Join(p.SetPaused(t.Context(), "s", row.isPaused), onlyError(p.conn.Exec(t.Context(), row.change))); err != nil {
			t.Fatal(name, err)
		}
		bound := inbox.BoundSubscription{Subscription: inbox.Subscription{Name: "s", Rules: leasing("q", 5)}, Binding: inbox.Binding{Subscriber: "worker"}}
		before := p.store.Trips()
		got, known, err := p.store.Capabilities().Poll(t.Context(), bound, p.clock.now.Load())
		if trips := p.store.Trips() - before; err != nil || trips != 1 || known != (row.want != nil) || known && got != *row.want {
			t.Errorf("%s: got %+v (known: %t) in %d round trips, want %+v: %v", name, got, known, trips, row.want, err)
		}
	}
}
