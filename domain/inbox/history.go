package inbox

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// History holds the failures of one item, sorted by subscription and then from oldest to newest (ACK-4).
type History []Failure

// In returns the failures that occurred in the given subscription.
func (h History) In(subscription string) History {
	return slices.DeleteFunc(slices.Clone(h), func(f Failure) bool { return f.Subscription != subscription })
}

// CurrentRound returns the failures since the job last started over.
func (h History) CurrentRound() History {
	return slices.DeleteFunc(slices.Clone(h), func(f Failure) bool { return f.RoundEnded })
}

// OfAttempt returns the failure that ended the lease's attempt. A postponement never ends an attempt, because it does
// not count as one.
func (h History) OfAttempt(l Lease) (_ Failure, found bool) {
	return h.latest(l, func(f Failure) bool { return f.Attempt == l.Attempts && f.Kind != Postponed })
}

// LastError returns the most recent error in the current round of the lease's job. For a dead job, this is the error
// that caused it to be parked, unless it was parked before tundish began recording lost leases. In that case, it may be
// an earlier attempt's error (ACK-4.6).
func (h History) LastError(l Lease, isDead bool) (_ Failure, found bool) {
	if cause, isRecorded := h.OfAttempt(l); isDead && isRecorded {
		cause.Error = cmp.Or(cause.Error, NoReasonText)
		return cause, true
	}
	return h.latest(l, func(f Failure) bool { return f.Kind == FailedWithError && f.Error != "" })
}

// Postponement returns the postponement that released the lease, if any.
func (h History) Postponement(l Lease) (_ Failure, found bool) {
	last, _ := h.latest(l, func(Failure) bool { return true })
	return last, last.Kind == Postponed && l.Owner == "" && last.Attempt == l.Attempts+1
}

// latest returns the newest matching failure in the current round of the lease's job.
func (h History) latest(l Lease, matches func(Failure) bool) (_ Failure, found bool) {
	for _, f := range slices.Backward(h) {
		if f.Subscription == l.Subscription && !f.RoundEnded && matches(f) {
			return f, true
		}
	}
	return Failure{}, false
}

// UnrecordedLoss returns the failure to add if the lease is lost at now and the history has no record of the loss yet.
// Each attempt is recorded only once, so if a handler reported an error before its program died, that error takes
// precedence (ACK-4.5).
func (h History) UnrecordedLoss(l Lease, now int64) (_ Failure, found bool) {
	if _, isRecorded := h.OfAttempt(l); isRecorded || !l.IsLost(now) {
		return Failure{}, false
	}
	loss := l.Failure(LostLeaseText, min(l.Until, now)) // a wrong clock may have put its end in the future
	loss.Kind = LeaseLost
	return loss, true
}

// WithLoss returns the history including the loss of the lease, if it is lost, even if the loss has not been stored
// yet. Nothing is written when a lease expires, so readers cannot rely on the stored history alone.
func (h History) WithLoss(l Lease, now int64) History {
	loss, found := h.UnrecordedLoss(l, now)
	if !found {
		return h
	}
	all := slices.DeleteFunc(slices.Clone(h), func(f Failure) bool { return f.Subscription == l.Subscription })
	all = append(all, AppendFailure(h.In(l.Subscription), loss)...)
	slices.SortStableFunc(all, func(a, b Failure) int { return cmp.Compare(a.Subscription, b.Subscription) })
	return all
}

// HistoryEntry is a [Failure] with all the fields that appear in the JSON form of a [History].
type HistoryEntry struct {
	Subscription string      `json:"subscription"`
	Number       int64       `json:"number"`
	Round        int64       `json:"round"`
	RoundEnded   bool        `json:"round_ended,omitempty"`
	Attempt      int64       `json:"attempt"`
	At           int64       `json:"at"`
	Worker       string      `json:"worker"`
	Kind         FailureKind `json:"kind"`
	Error        string      `json:"error"`
}

// Entries returns the failures in their JSON form.
func (h History) Entries() []HistoryEntry {
	entries := make([]HistoryEntry, len(h))
	for i, f := range h {
		entries[i] = HistoryEntry{
			Subscription: f.Subscription, Number: f.Number, Round: f.Round, RoundEnded: f.RoundEnded,
			Attempt: f.Attempt, At: f.At, Worker: f.Owner, Kind: f.Kind, Error: f.Error,
		}
	}
	return entries
}

// MarshalJSON encodes the history as an array of [HistoryEntry] values.
func (h History) MarshalJSON() ([]byte, error) { return []byte(domain.JSON(h.Entries())), nil }
