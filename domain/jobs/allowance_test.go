package jobs_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: JOB-1.1, JOB-1.7
func TestAReaderGetsWhatIsLeftOfTheLimit(t *testing.T) {
	for name, row := range map[string]struct {
		limit, held int64
		want        jobs.Allowance
	}{
		"none of one":          {limit: 1, want: jobs.Allowance{Limit: 1}},
		"one of one":           {limit: 1, held: 1, want: jobs.Allowance{IsFull: true}},
		"one of three":         {limit: 3, held: 1, want: jobs.Allowance{Limit: 2}},
		"more than the limit":  {limit: 1, held: 2, want: jobs.Allowance{IsFull: true}},
		"none without a limit": {},
		"one without a limit":  {held: 1, want: jobs.Allowance{IsFull: true}},
	} {
		if diff := cmp.Diff(row.want, jobs.AllowanceWithin(row.limit, row.held)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

// Rules: JOB-1.7
func TestOnlyASubscribersLiveLeasesCountAsHeld(t *testing.T) {
	const now = 1000
	count := func(l inbox.Lease) int64 { return jobs.CountHeld([]inbox.Lease{l, l}, "ann", now) }

	row := table.Of(t, inbox.Lease{Owner: "ann", Granted: now - 10, Until: now + 1, Attempts: 1}, count)
	row("they are running", 2, nil)
	row("another subscriber has them", 0, func(l *inbox.Lease) { l.Owner = "bob" })
	row("they wait for a retry", 0, func(l *inbox.Lease) { l.Owner = "" })
	row("they have run out", 0, func(l *inbox.Lease) { l.Until = now })
	row("they are dead letters", 0, func(l *inbox.Lease) { l.Parked = true })
	row("they wait for their keys", 0, func(l *inbox.Lease) { *l = inbox.WaitingLease("s", 1) })
}
