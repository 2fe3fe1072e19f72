package outbox

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
	"github.com/tundish-go/tundish/ports/storage"
)

// Entry is an accepted prompt. A deliverer or a hook usually needs these fields:
//
//	ID               string           ob_ followed by a UUID
//	WorkspaceID      string
//	SessionID        string
//	UserID           string
//	ClientMessageID  string           from the client; empty for none
//	Text             string
//	Model            json.RawMessage
//	AcceptedAt       time.Time
//	Status           string           one of the Status constants
//	Reason           string           why it is parked or in error
//	LastError        string
//	AttemptNo        int              the number of the last send
//	NextAttemptAt    time.Time        zero means now
//	PeerID           string           identifies the last send at the receiver
//
// See [github.com/tundish-go/tundish/domain/outbox.Entry] for all fields.
type Entry = outbox.Entry

// These aliases let callers use the outbox without importing domain/outbox and ports/delivery.
type (
	// Config holds limits and timeouts. The zero value selects the defaults. See
	// [github.com/tundish-go/tundish/domain/outbox.Config] for its fields.
	Config = outbox.Config
	// FieldError identifies an invalid field of a Config. See [github.com/tundish-go/tundish/domain/outbox.FieldError]
	// for its fields.
	FieldError = outbox.FieldError
	// Duplicate is the error that Accept returns if the client message id was already used. See
	// [github.com/tundish-go/tundish/domain/outbox.Duplicate] for its fields.
	Duplicate = outbox.Duplicate //nolint:errname // the name is the contract of those who embed an outbox
	// Verdict is the result of a verification: [VerdictDelivered], [VerdictAbsent] or [VerdictInconclusive].
	Verdict = outbox.Verdict
	// Order determines which entry of a lane is sent next: [OrderDue], [OrderStrict] or [OrderTurns].
	Order = outbox.Order
	// Lease is a worker's right to process a lane. See [github.com/tundish-go/tundish/domain/outbox.Lease] for its
	// fields.
	Lease = outbox.Lease
	// LedgerProbe queries the receiver's ledger, its own record of the attempts that it has seen. See
	// [github.com/tundish-go/tundish/ports/delivery.LedgerProbe] for its signature.
	LedgerProbe = delivery.LedgerProbe
	// AmbiguousError indicates that the outcome is unknown. Its Err field is the cause.
	AmbiguousError = outbox.AmbiguousError
	// TransientDeliveryError indicates that the entry was not delivered because the receiver is unavailable. Its Err
	// field is the cause.
	TransientDeliveryError = outbox.TransientDeliveryError
	// PriorAttemptPendingError indicates that an earlier attempt is still pending at the receiver. Its Err field is the
	// cause.
	PriorAttemptPendingError = outbox.PriorAttemptPendingError
	// PointlessError indicates that the receiver will always reject the entry. Its Err field is the cause.
	PointlessError = outbox.PointlessError
	// RetryAfterError indicates that the receiver asked for a delay before the next send. Its After field is the delay,
	// and Err is the cause.
	RetryAfterError = outbox.RetryAfterError
)

// Entry statuses, ledger states, verdicts and delivery orders.
const (
	StatusPending    = outbox.StatusPending
	StatusDelivering = outbox.StatusDelivering
	StatusVerifying  = outbox.StatusVerifying
	StatusError      = outbox.StatusError
	StatusParked     = outbox.StatusParked
	StatusUnreadable = outbox.StatusUnreadable // in List, for a row that cannot be read
	StatusDelivered  = outbox.StatusDelivered  // only in a Duplicate and for OnChange
	StatusDismissed  = outbox.StatusDismissed  // only in a Duplicate

	LedgerStateLedgered  = outbox.LedgerStateLedgered
	LedgerStateAdmitted  = outbox.LedgerStateAdmitted
	LedgerStatePromoted  = outbox.LedgerStatePromoted
	LedgerStateTurnEnded = outbox.LedgerStateTurnEnded
	LedgerStateStalled   = outbox.LedgerStateStalled
	LedgerStateFailed    = outbox.LedgerStateFailed

	VerdictInconclusive = outbox.VerdictInconclusive
	VerdictDelivered    = outbox.VerdictDelivered
	VerdictAbsent       = outbox.VerdictAbsent

	OrderDue    = outbox.OrderDue
	OrderStrict = outbox.OrderStrict
	OrderTurns  = outbox.OrderTurns // for the opencode deliverer: each prompt gets its own turn
)

// Errors for use with errors.Is.
var (
	ErrCapped    = outbox.ErrCapped    // from Accept: the lane is full
	ErrInvalid   = domain.ErrInvalid   // an argument is not valid
	ErrClosed    = storage.ErrClosed   // the store was closed
	ErrLeaseLost = outbox.ErrLeaseLost // during a send: another worker took over the lane
)

// DefaultConfig returns the default configuration.
func DefaultConfig() Config { return outbox.DefaultConfig() }

// Ambiguous marks err to indicate that the outcome of the send is unknown. The entry is verified rather than blindly
// sent again. If err is nil, Ambiguous returns nil.
func Ambiguous(err error) error { return outbox.Ambiguous(err) }

// Transient marks err as a failure to reach the receiver. Nothing was sent, and the next send has the same attempt
// number. If err is nil, Transient returns nil.
func Transient(err error) error { return outbox.Transient(err) }

// PriorAttemptPending marks err to indicate that nothing was sent because an earlier attempt is still pending at the
// receiver.
func PriorAttemptPending(err error) error { return outbox.PriorAttemptPending(err) }

// RetryAfter marks err, which may be nil, to indicate that nothing was sent and that the receiver asked for a delay.
// The delay is capped at one hour and counts toward MaxTransientFailures instead of MaxAttempts.
//
// A job handler can also return it, in place of RetryAfter from package tundish.
func RetryAfter(err error, after time.Duration) error { return outbox.RetryAfter(err, after) }

// Park marks err, which may be nil, so that the worker gives up on the entry immediately. The entry moves to
// [StatusError] until a person resolves it. Its workspace is not parked. If err is a timeout or a broken connection, or
// the deliverer's context has ended, the outcome is unknown instead, as with [Ambiguous].
//
// It is equivalent to Park in package tundish, so a job handler can also return it.
func Park(err error) error { return &domain.ParkError{Err: err} }

// Pointless is like [Park], but asserts that the receiver definitely rejected the entry, regardless of what kind of
// error err is.
func Pointless(err error) error { return outbox.Pointless(err) }

// Deliverer delivers one entry. Its context expires after DeliveryTimeout and is independent of the context passed to
// Accept or Run.
//
// A nil error means that the entry was delivered. An error can be marked with [Ambiguous], [Transient], [RetryAfter],
// [PriorAttemptPending], [Park] or [Pointless].
//
// An unmarked error counts as an unknown outcome if it is a timeout, a broken connection or a cancellation, or if the
// context has already ended. It counts as transient if no connection could be made. Any other error means that the
// entry was definitely not delivered, and it is sent again.
type Deliverer func(ctx context.Context, workspaceID, sessionID string, e Entry) error

// Kind implements [delivery.Deliverer].
func (Deliverer) Kind() string { return "func" }

// PeerID implements [delivery.Deliverer]. It returns "", because the function does not need its own id for a send.
func (Deliverer) PeerID(outbox.Entry, time.Time) string { return "" }

// Deliver implements [delivery.Deliverer].
func (d Deliverer) Deliver(ctx context.Context, send delivery.Send) error {
	if err := send.Held(ctx); err != nil {
		return err
	}
	return d(ctx, send.Entry.WorkspaceID, send.Entry.SessionID, send.Entry)
}

// Verifier checks whether the last send of an entry arrived. It must not change anything at the receiver. Its context
// expires after VerifyTimeout.
type Verifier func(ctx context.Context, workspaceID, sessionID string, e Entry) Verdict

// Kind implements [delivery.Verifier]. It returns "", which means that the function can verify sends from any kind of
// deliverer.
func (Verifier) Kind() string { return "" }

// Verify implements [delivery.Verifier].
func (v Verifier) Verify(ctx context.Context, e outbox.Entry) (outbox.Verdict, error) {
	return v(ctx, e.WorkspaceID, e.SessionID, e), nil
}

// DeliveredHook is called for each delivered entry. If the process crashes before the hook is
// recorded as done, it is called again with the same entry id (OUT-7).
type DeliveredHook func(workspaceID, sessionID string, e Entry)

// StagedHook is called for each entry before it is sent.
type StagedHook func(workspaceID, sessionID string, e Entry)

// RetryResult is the result of Retry.
type RetryResult int

// The values of RetryResult (OUT-8).
const (
	RetryUpdated RetryResult = iota
	RetryNotFound
	RetryBusy     // the entry is being sent or verified
	RetryNotError // the entry is not in error
)

func (r RetryResult) String() string {
	return [...]string{"updated", "not found", "busy", "not in error"}[min(max(r, 0), RetryNotError)]
}

// DismissResult is the result of Dismiss.
type DismissResult int

// The values of DismissResult.
const (
	DismissRemoved DismissResult = iota
	DismissNotFound
	DismissBusy // the entry is being sent or verified
)

func (r DismissResult) String() string {
	return [...]string{"removed", "not found", "busy"}[min(max(r, 0), DismissBusy)]
}
