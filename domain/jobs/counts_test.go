package jobs

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

const now = 1_800_000_000

var leasing = inbox.Rules{Queue: "todo", Share: inbox.One, Consume: inbox.OnAck, MaxAttempts: 3}

// Rules: JOB-5.1
func TestEachStateHasAtMostOneCount(t *testing.T) {
	for state, want := range map[State]Counts{
		Done: {Done: 1}, Running: {Running: 1}, Dead: {Dead: 1},
		Waiting: {Waiting: 1}, Retrying: {Waiting: 1, Retrying: 1}, Broken: {Waiting: 1},
		Skipped: {}, Rejected: {}, FilterError: {}, Expired: {}, Passed: {},
	} {
		if got := (Counts{}).With(state); got != want {
			t.Errorf("%s: %+v", state, got)
		}
	}
}

// Rules: JOB-5.2
func TestWhichJobsAreOpen(t *testing.T) {
	row := table.Of(t, Counts{Done: 1, MoreDone: true, Dead: 1, HeldUp: 1, IsPaused: true}, Counts.HasOpen)
	row("none will run", false, nil)
	row("running", true, func(c *Counts) { c.Running = 1 })
	row("waiting through a pause", true, func(c *Counts) { c.Waiting = 1 })
	row("leases are uncounted", true, func(c *Counts) { c.MoreRunning = true })
	row("items are uncounted", true, func(c *Counts) { c.MoreWaiting = true })
}

func TestCountsInWords(t *testing.T) {
	const plain = "9 done, 1 running, 2 waiting, 0 dead"
	row := table.Of(t, Counts{Done: 9, Running: 1, Waiting: 2}, Counts.String)
	row("exact", plain, nil)
	row("bounds", "9+ done, 1 running, 2+ waiting, 0 dead", func(c *Counts) { c.MoreDone, c.MoreWaiting = true, true })
	row("held up", plain+", 3 held up", func(c *Counts) { c.HeldUp = 3 })
	row("paused", plain+", paused", func(c *Counts) { c.IsPaused = true })
	row("both", plain+", 3 held up, paused", func(c *Counts) { c.HeldUp, c.IsPaused = 3, true })
}

// Rules: JOB-5.3, JOB-5.4
func TestRetriesCanBeCountedApartFromWaitingJobs(t *testing.T) {
	row := table.Of(t, Counts{Done: 9, Running: 1, Waiting: 5, Retrying: 2, Dead: 4}, func(c Counts) string { return fmt.Sprint(c.PartsWithRetries()) })
	row("exact", "[9 done 1 running 3 waiting 2 retrying 4 dead]", nil)
	row("items are uncounted", "[9 done 1 running 3+ waiting 2 retrying 4 dead]", func(c *Counts) { c.MoreWaiting = true })
	row("leases are uncounted", "[9 done 1+ running 3 waiting 2+ retrying 4 dead]", func(c *Counts) { c.MoreRunning = true })
}

// Rules: JOB-6.1, JOB-6.2
func TestWhatAFinishReports(t *testing.T) {
	type facts struct {
		Ledger
		Finish
	}
	before := Ledger{SingleAt: now - 3599, Leftovers: []Leftover{{Item: 4, DiedAt: now - 9}}}
	row := table.Of(t, facts{before, Finish{Rules: leasing, Done: 1, Now: now}}, func(f facts) string {
		ledger, outcome := f.After(f.Finish)
		return map[Outcome]string{NothingNew: "nothing", Counted: "counted", Reported: fmt.Sprint(ledger.Reports)}[outcome]
	})
	dead := func(at int64) []inbox.Lease { return []inbox.Lease{{Item: 4, Until: at, Parked: true}} }
	row("another single job within the hour", "counted", nil)
	row("after the hour", "[3 done, 0 dead]", func(f *facts) { f.Now, f.Unreported = now+1, 2 })
	row("the clock has gone back", "[1 done, 0 dead]", func(f *facts) { f.SingleAt = now + 1 })
	row("two jobs", "[2 done, 0 dead]", func(f *facts) { f.Done = 2 })
	row("no job", "nothing", func(f *facts) { f.Done, f.Unreported = 0, 2 })
	row("a known dead letter", "nothing", func(f *facts) { f.Done, f.Leases = 0, dead(now-9) })
	row("it has died again", "[1 done, 1 dead]", func(f *facts) { f.Leases = dead(now) })
	row("it holds up others", "[0 done, 1 dead, 2 held up]", func(f *facts) { f.Done, f.Leases, f.HeldUp = 0, dead(now), 2 })
	row("an expired retry", "counted", func(f *facts) { f.Leases = []inbox.Lease{{Item: 5, Attempts: 1}} })
	row("too many to count", "[5+ done, 0+ dead]", func(f *facts) { f.Done, f.IsBound = 5, true })
}

// Rules: JOB-6.1
func TestEveryJobIsCountedOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ledger, finish := Ledger{}, Finish{Rules: leasing, Now: now}
		var done, toldDone, toldDead, reports int64
		for range rapid.IntRange(1, 20).Draw(t, "finishes") {
			finish.Now += rapid.Int64Range(0, 2000).Draw(t, "seconds")
			finish.Done = rapid.Int64Range(0, 2).Draw(t, "done")
			if done += finish.Done; rapid.Bool().Draw(t, "dies") {
				finish.Leases = append(finish.Leases, inbox.Lease{Item: int64(len(finish.Leases) + 1), Until: finish.Now, Parked: true})
			}
			next, outcome := ledger.After(finish)
			if ledger = ParseLedger([]byte(domain.JSON(next))); outcome == Reported {
				last := ledger.Reports[len(ledger.Reports)-1]
				toldDone, toldDead = toldDone+last.Done, toldDead+last.Dead
				if reports++; last.Number != reports || len(ledger.Reports) > maxReports {
					t.Fatalf("after report %d: %+v", reports, ledger)
				}
			}
		}
		if toldDone+ledger.Unreported != done || toldDead != int64(len(finish.Leases)) {
			t.Fatalf("told of %d of %d done, and %d of %d dead", toldDone, done, toldDead, len(finish.Leases))
		}
	})
}

func TestLedgerBeginsAgainWithAnotherQueueOrAfterDamage(t *testing.T) {
	for data, want := range map[string]int64{`{"queue":"todo","through":7}`: 7, `{"queue":"other","through":7}`: 0, `{"queue":"todo","through":7,"reports":1}`: 0} {
		if got := ParseLedger([]byte(data)).For("todo"); got.Through != want || got.Queue != "todo" {
			t.Errorf("%s: %+v", data, got)
		}
	}
}
