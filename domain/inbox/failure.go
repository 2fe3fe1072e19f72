package inbox

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Failure records why one attempt to process an item did not succeed (ACK-4). The failures of an item in a subscription
// are its [History], which is deleted with either of them.
//
// A history is divided into rounds. A round ends when the job starts afresh, as an unparked dead letter does.
type Failure struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"-"`
	Attempt      int64  `json:"attempt"`
	At           int64  `json:"at"`    // Unix seconds
	Error        string `json:"error"` // empty after a nack without a reason

	Kind  FailureKind `json:"-"`
	Owner string      `json:"-"` // the subscriber that held the lease; empty if that is unknown

	// The store sets these fields: see [AppendFailure].
	Number     int64 `json:"-"` // its place in the history, from 1
	Round      int64 `json:"-"` // from 1; only rounds with a failure are counted
	RoundEnded bool  `json:"-"` // the job has started afresh since
}

// FailureKind says how an attempt ended.
type FailureKind string

// The values of FailureKind.
const (
	FailedWithError FailureKind = "error"     // a nack, or an error of the handler
	Postponed       FailureKind = "postponed" // the handler asked to get the item again later
	LeaseLost       FailureKind = "lost"      // the lease ran out without a result
)

// Word returns the kind as screens show it.
func (k FailureKind) Word() string {
	switch k {
	case FailedWithError:
		return "failed"
	case LeaseLost:
		return "lease lost"
	}
	return string(k)
}

// LostLeaseText is the Error of a failure of the kind [LeaseLost].
const LostLeaseText = "the lease ended without a result"

// NoReasonText is the last error of a dead job whose last attempt was given back without a reason.
const NoReasonText = "it was given back without a reason"

// RecentFailures is how many of its latest failures a history keeps.
const RecentFailures = 4

const maxFailureBytes = 1024

// Failure returns the record of why the lease's attempt failed. The reason is sanitized, has its
// passwords masked, and is cut to 1 KiB. It is never rejected, because a nack must succeed whatever
// its error text is.
func (l Lease) Failure(reason string, now int64) Failure {
	const cut = "…"
	reason = strings.TrimSpace(Strip(strings.ToValidUTF8(reason, "\uFFFD")))
	reason = domain.MaskPasswords(domain.Truncate(reason, 2*maxFailureBytes)) // a password may span the final cut
	if len(reason) > maxFailureBytes {
		reason = domain.Truncate(reason, maxFailureBytes-len(cut)) + cut
	}
	return Failure{
		Subscription: l.Subscription, Item: l.Item, Attempt: l.Attempts, At: now, Error: reason,
		Kind: FailedWithError, Owner: l.Owner,
	}
}

// AppendFailure returns a history with f added. history has the failures of f's item in its subscription, by number,
// and is not modified. PostgreSQL's function tundish_add_failure repeats this rule (ACK-4.3).
//
// f gets the next number, and the current round. The result keeps the first failure, the first one of the current round,
// and the last [RecentFailures]. Consecutive postponements share one record, which has the time of the first of them.
func AppendFailure(history []Failure, f Failure) []Failure {
	f.Number, f.Round, f.RoundEnded = 1, 1, false
	if len(history) == 0 {
		return []Failure{f}
	}

	last := history[len(history)-1]
	f.Number, f.Round = last.Number+1, last.Round
	switch {
	case last.RoundEnded:
		f.Round++
	case last.Kind == Postponed && f.Kind == Postponed:
		f.Number, f.At = last.Number, last.At
		return slices.Concat(history[:len(history)-1], []Failure{f})
	}

	var kept []Failure
	for i, old := range history {
		isRecent := old.Number > f.Number-RecentFailures
		beginsRound := i > 0 && old.Round == f.Round && history[i-1].Round != f.Round
		if i == 0 || beginsRound || isRecent {
			kept = append(kept, old)
		}
	}
	return append(kept, f)
}

// IsLost reports whether the lease has run out by now, while its owner had neither acked the item nor given it back.
func (l Lease) IsLost(now int64) bool { return l.Owner != "" && !l.Parked && !l.Live(now) }

// MayHaveFailed reports whether the item may have been given back before, so that its current round
// may have a [Failure].
func (l Lease) MayHaveFailed() bool { return l.Parked || l.Owner == "" || l.Attempts > 1 }

// Continues reports whether the stored lease l is still the lease that a worker was granted,
// possibly renewed. held is the worker's copy of that lease. Workers can share a name, so the
// attempt numbers must be equal too. An unpark restarts those numbers, so l must also have begun
// before held ends (LIB-3).
func (l Lease) Continues(held Lease) bool {
	return l.Owner == held.Owner && l.Attempts == held.Attempts && l.Granted < held.Until
}
