package jobs

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// LedgerPrefix followed by a subscription name names the state that stores the subscription's [Ledger].
const LedgerPrefix = "finished jobs "

const (
	singleJobSeconds = 3600 // the least time between two reports that a single successful job causes
	maxLeftovers     = 1000
	maxReports       = 10 // more than one is kept, because a notification may be delayed
)

// Report records that a subscription has no open jobs left, and what happened to its jobs since the previous report.
type Report struct {
	Number  int64 `json:"number"` // distinguishes reports made in the same second
	At      int64 `json:"at"`     // Unix seconds
	Done    int64 `json:"done"`
	Dead    int64 `json:"dead"`
	HeldUp  int64 `json:"held_up,omitempty"`
	IsBound bool  `json:"bound,omitempty"` // only the newest jobs were counted
}

// String returns a summary such as "11 done, 1 dead".
func (r Report) String() string {
	text := fmt.Sprintf("%s, %s", Part{"done", r.Done, r.IsBound}, Part{"dead", r.Dead, r.IsBound})
	if r.HeldUp > 0 {
		text += ", " + Counts{HeldUp: r.HeldUp}.Remark()
	}
	return text
}

// Ledger records which jobs of a subscription have been reported. The zero value means that none have been (JOB-6).
type Ledger struct {
	Queue   string `json:"queue"`
	Through int64  `json:"through"` // the items up to this id have been counted
	// Leftovers holds the newest of the counted jobs that may still run, in ascending order.
	Leftovers  []Leftover `json:"leftovers,omitempty"`
	Unreported int64      `json:"unreported,omitempty"` // done jobs whose own reports were suppressed
	SingleAt   int64      `json:"single_at,omitempty"`  // when a single successful job last caused a report
	Reports    []Report   `json:"reports,omitempty"`    // oldest first
}

// Leftover is a job, such as a dead letter, that was not done when its queue ran out of open jobs.
type Leftover struct {
	Item   int64 `json:"item"`
	DiedAt int64 `json:"died_at,omitempty"` // Unix seconds; 0 if it was not dead
}

// ParseLedger parses the data of a stored state. A missing or damaged ledger is treated as empty, so its jobs are
// reported again.
func ParseLedger(data []byte) (ledger Ledger) {
	if json.Unmarshal(data, &ledger) != nil {
		return Ledger{}
	}
	return ledger
}

// For returns the ledger to use now that the subscription reads queue. If the queue has changed, the ledger starts
// over.
func (l Ledger) For(queue string) Ledger {
	if l.Queue != queue {
		return Ledger{Queue: queue}
	}
	return l
}

// Finish holds the facts about a subscription that has no open jobs. They cover the leftovers in its ledger and the
// items after [Ledger.Through].
type Finish struct {
	Rules   inbox.Rules
	Newest  int64         // the highest id in the queue
	Done    int64         // how many of the items are acked
	Leases  []inbox.Lease // the leases on the remaining items, in ascending order
	IsBound bool          // there were too many items to read them all
	HeldUp  int64
	Now     int64
}

// Outcome is the result of applying a [Finish].
type Outcome uint8

// The values of Outcome.
const (
	NothingNew Outcome = iota // the ledger is unchanged
	Counted                   // the job will be included in the next report
	Reported                  // the ledger has a new report
)

// After returns the ledger after applying a [Finish]. When jobs arrive one at a time, the queue finishes after each of
// them, so a single successful job is reported at most once an hour (JOB-6.2).
func (l Ledger) After(f Finish) (Ledger, Outcome) {
	leftovers, newlyDead := l.leftoversOf(f)
	if f.Done+newlyDead == 0 {
		return l, NothingNew
	}
	l.Through, l.Leftovers = max(l.Through, f.Newest), leftovers[max(0, len(leftovers)-maxLeftovers):]
	l.Unreported += f.Done
	if isSingle := f.Done == 1 && newlyDead == 0; isSingle {
		if passed := f.Now - l.SingleAt; passed >= 0 && passed < singleJobSeconds {
			return l, Counted
		}
		l.SingleAt = f.Now
	}

	report := Report{Number: 1, At: f.Now, Done: l.Unreported, Dead: newlyDead, HeldUp: f.HeldUp, IsBound: f.IsBound}
	if len(l.Reports) > 0 {
		report.Number += l.Reports[len(l.Reports)-1].Number
	}
	reports := append(slices.Clip(l.Reports), report)
	l.Unreported, l.Reports = 0, reports[max(0, len(reports)-maxReports):]
	return l, Reported
}

// leftoversOf returns the jobs that a finish leaves, and how many of them have died since the last one.
func (l Ledger) leftoversOf(f Finish) (leftovers []Leftover, newlyDead int64) {
	for _, lease := range f.Leases {
		leftover := Leftover{Item: lease.Item}
		if lease.IsParked(f.Rules, f.Now) {
			if leftover.DiedAt = lease.Until; !slices.Contains(l.Leftovers, leftover) {
				newlyDead++
			}
		}
		leftovers = append(leftovers, leftover)
	}
	return leftovers, newlyDead
}
