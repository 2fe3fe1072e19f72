package outbox

import (
	"errors"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Outcome is the result of a send.
type Outcome uint8

// The values of Outcome. A deliverer chooses one by marking its error, that is, by wrapping it in one of the error
// types below. An unmarked error results in Definitive.
const (
	Definitive       Outcome = iota // definitely not delivered; can be sent again
	Delivered                       // the receiver has it
	UnknownOutcome                  // the receiver may or may not have it
	PriorPending                    // nothing was sent, because an earlier attempt is still pending at the receiver
	TransientOutcome                // definitely not delivered, because the receiver is unavailable
	PointlessOutcome                // definitely not delivered, and the receiver would reject it again
)

// AmbiguousError marks a send whose outcome is unknown: the receiver may or may not have the entry.
type AmbiguousError struct{ Err error }

func (e *AmbiguousError) Error() string { return messageOr(e.Err, "the outcome is not known") }

// Unwrap returns the cause.
func (e *AmbiguousError) Unwrap() error { return e.Err }

// Ambiguous marks err as an AmbiguousError. If err is nil, it returns nil, which indicates a successful delivery.
func Ambiguous(err error) error {
	if err == nil {
		return nil
	}
	return &AmbiguousError{err}
}

// TransientDeliveryError indicates that the entry was not delivered because the receiver is not available.
type TransientDeliveryError struct{ Err error }

func (e *TransientDeliveryError) Error() string { return messageOr(e.Err, "could not be sent now") }

// Unwrap returns the cause.
func (e *TransientDeliveryError) Unwrap() error { return e.Err }

// Transient marks err as a TransientDeliveryError. If err is nil, it returns nil, which indicates a successful
// delivery.
func Transient(err error) error {
	if err == nil {
		return nil
	}
	return &TransientDeliveryError{err}
}

// PriorAttemptPendingError indicates that nothing was sent because an earlier attempt is still pending at the receiver.
type PriorAttemptPendingError struct{ Err error }

func (e *PriorAttemptPendingError) Error() string {
	return messageOr(e.Err, "the receiver still decides on a prior attempt")
}

// Unwrap returns the cause.
func (e *PriorAttemptPendingError) Unwrap() error { return e.Err }

// PriorAttemptPending marks err as a PriorAttemptPendingError.
func PriorAttemptPending(err error) error { return &PriorAttemptPendingError{err} }

// PointlessError marks a permanent failure: the receiver would reject the entry every time.
type PointlessError = domain.PointlessError

// Pointless marks err as a PointlessError.
func Pointless(err error) error { return &PointlessError{Err: err} }

// RetryAfterError carries the delay before the next send, which is capped at MaxRetryAfter. Unless the error has
// another mark, it is treated as a TransientDeliveryError.
type RetryAfterError = domain.RetryAfterError

// RetryAfter marks err as a RetryAfterError.
func RetryAfter(err error, after time.Duration) error {
	return &RetryAfterError{Err: err, After: after}
}

func messageOr(err error, otherwise string) string {
	if err == nil {
		return otherwise
	}
	return err.Error()
}

// ErrLeaseLost indicates that another worker has taken the lane.
var ErrLeaseLost = errors.New("the lease of the lane is lost")

// ErrCapped indicates that a lane is full.
var ErrCapped = errors.New("session outbox is full")

// OutcomeOf returns the outcome that corresponds to a deliverer's error, and the delay that the receiver requested,
// capped at MaxRetryAfter. If an error has several marks, the one that is least likely to cause a duplicate wins.
// Context errors get no special treatment: if a context interrupted the send, mark the error as ambiguous first.
func OutcomeOf(err error) (outcome Outcome, after time.Duration) {
	if err == nil {
		return Delivered, 0
	}

	marks := domain.MarksOf(err)
	after = max(0, min(marks.Pause, MaxRetryAfter))
	switch {
	case has[*AmbiguousError](err):
		return UnknownOutcome, after
	case has[*PriorAttemptPendingError](err):
		return PriorPending, after
	case has[*domain.ParkError](err):
		return PointlessOutcome, after
	case has[*TransientDeliveryError](err), marks.Postpones:
		return TransientOutcome, after
	case marks.GivesUp:
		return PointlessOutcome, after
	}
	return Definitive, 0
}

// TellsOfArrival reports whether a deliverer's result says anything about the prompt's arrival. A ParkError or a
// PostponeError only specifies what to do next, so it cannot confirm the outcome of an interrupted send (OUT-15.18).
func TellsOfArrival(err error) bool {
	return err == nil || has[*AmbiguousError](err) || has[*PriorAttemptPendingError](err) ||
		has[*TransientDeliveryError](err) || has[*PointlessError](err) || has[*RetryAfterError](err)
}

func has[Mark error](err error) bool {
	_, ok := errors.AsType[Mark](err)
	return ok
}

// Verdict is the result of a verification.
type Verdict int

// The values of Verdict.
const (
	VerdictInconclusive Verdict = iota // nothing was proven either way
	VerdictDelivered                   // the receiver has the entry
	VerdictAbsent                      // the receiver does not have it, and will not get it from that send
)

func (v Verdict) String() string {
	switch v {
	case VerdictDelivered:
		return "delivered"
	case VerdictAbsent:
		return "absent"
	}
	return "inconclusive"
}

// MaxErrorBytes is the maximum length of LastError.
const MaxErrorBytes = 1 << 10

// ClipError converts an error message to the form in which it is stored: a single line of at most MaxErrorBytes, with
// hidden characters escaped. It never truncates in the middle of a character or an escape sequence.
func ClipError(text string) string {
	var b strings.Builder
	for _, r := range text {
		piece := domain.Escape(string(r))
		if b.Len()+len(piece) > MaxErrorBytes {
			break
		}
		b.WriteString(piece)
	}
	return b.String()
}
