package inbox

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Failure records why one attempt to process an item did not succeed (ACK-4). An item's failures in a subscription make
// up its [History], which is deleted with the item or the subscription.
//
// A history is divided into rounds. A round ends when the job starts over, for example when a dead letter is unparked.
type Failure struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"-"`
	Attempt      int64  `json:"attempt"`
	At           int64  `json:"at"`    // Unix seconds
	Error        string `json:"error"` // empty after a nack without a reason

	Kind  FailureKind `json:"-"`
	Owner string      `json:"-"` // the subscriber that held the lease; empty if unknown

	// The store sets these fields; see [AppendFailure].
	Number     int64 `json:"-"` // position in the history, starting at 1
	Round      int64 `json:"-"` // starts at 1; only rounds with a failure are counted
	RoundEnded bool  `json:"-"` // the job has since started over
}

// FailureKind describes how an attempt ended.
type FailureKind string

// The values of FailureKind.
const (
	FailedWithError FailureKind = "error"     // a nack, or an error from the handler
	Postponed       FailureKind = "postponed" // the handler asked for redelivery later
	LeaseLost       FailureKind = "lost"      // the lease expired without a result
)

// Word returns the label that users see for the kind.
func (k FailureKind) Word() string {
	switch k {
	case FailedWithError:
		return "failed"
	case LeaseLost:
		return "lease lost"
	}
	return string(k)
}

// LostLeaseText is the Error of a [LeaseLost] failure.
const LostLeaseText = "the lease ended without a result"

// NoReasonText is reported as a dead job's last error if its final attempt was nacked without a reason.
const NoReasonText = "it was given back without a reason"

// RecentFailures is the number of recent failures that a history keeps.
const RecentFailures = 4

const maxFailureBytes = 1024

// Failure returns a record of why the lease's attempt failed. It sanitizes reason, masks any passwords in it and
// truncates it to 1 KiB. No reason is ever rejected, because a nack must succeed regardless of its error text.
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

// FailedAttempt is an attempt that a worker retried without releasing its lease.
type FailedAttempt struct {
	Reason string
	At     int64 // Unix seconds
}

// AfterFailures returns the lease as it is after the given attempts, the first of which is the lease's own, and a record
// of each. So an attempt is never used up without a failure in the history (ACK-4.3).
func (l Lease) AfterFailures(attempts []FailedAttempt) (Lease, []Failure) {
	var failures []Failure
	for _, attempt := range attempts {
		failures = append(failures, l.Failure(attempt.Reason, attempt.At))
		l.Attempts++
	}
	return l, failures
}

// AppendFailure returns a history with f added. The history argument holds the failures of f's item in its
// subscription, sorted by number, and is not modified. The PostgreSQL function tundish_add_failure duplicates this rule
// (ACK-4.3).
//
// f is assigned the next number and the current round. The result keeps the very first failure, the first failure of
// the current round, and the last [RecentFailures] failures. Consecutive postponements are merged into one record,
// which keeps the time of the earliest.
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

// IsLost reports whether the lease has expired at now without its owner acking or releasing the item.
func (l Lease) IsLost(now int64) bool { return l.Owner != "" && !l.Parked && !l.Live(now) }

// MayHaveFailed reports whether the item may have been released before, in which case its current round may contain a
// [Failure].
func (l Lease) MayHaveFailed() bool { return l.Parked || l.Owner == "" || l.Attempts > 1 }

// Continues reports whether the stored lease l is still the one that a worker was granted, possibly after renewals.
// held is the worker's copy of that lease. Because workers can share a name, the attempt numbers must match as well as
// the owner. Unparking resets those numbers, so l must also have been granted before held expires (LIB-3).
func (l Lease) Continues(held Lease) bool {
	return l.Owner == held.Owner && l.Attempts == held.Attempts && l.Granted < held.Until
}
