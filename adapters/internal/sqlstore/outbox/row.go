package outbox

import (
	"database/sql"
	"encoding/json"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/redact"
	"github.com/tundish-go/tundish/ports/storage"
)

// Times and durations are stored in milliseconds. The zero time survives the conversion.

func toMS(t time.Time) int64 { return t.UnixMilli() }

func fromMS(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// toNullMS is toMS for a column in which NULL stands for the zero time.
func toNullMS(t time.Time) sql.NullInt64 { return sql.NullInt64{Int64: toMS(t), Valid: !t.IsZero()} }

func fromNullMS(ms sql.NullInt64) time.Time {
	if !ms.Valid {
		return time.Time{}
	}
	return fromMS(ms.Int64)
}

// entryRow is an entry as it is stored.
type entryRow struct {
	outbox.Lane
	Seq, Version           int64
	ID, Status, Reason     string
	Deliverer, Model, Text string // Model is empty if there is none
	Attempts               int
	Unknown, Waits         bool
	SendToken              string `db:"send_token"`
	AttemptNo              int    `db:"attempt_no"`
	FailedNo               int    `db:"failed_no"`
	AttemptStart           int64  `db:"attempt_start_ms"`
	VerifyAttempts         int    `db:"verify_attempts"`
	TransientFails         int    `db:"transient_fails"`
	Next                   int64  `db:"next_ms"`
	Accepted               int64  `db:"accepted_ms"`
	PriorSince             int64  `db:"prior_since_ms"`
	PeerID                 string `db:"peer_id"`
	LastError              string `db:"last_error"`
	ParkedFrom             string `db:"parked_from"`
	ParkedError            string `db:"parked_error"`
	ClientMessageID        string `db:"client_message_id"`
	UserID                 string `db:"user_id"`

	TurnWait     sql.NullInt64 `db:"turn_wait_ms"`
	SameTextSent bool          `db:"same_text_sent"`
	Receiver     string
}

// stateColumns are the small columns that Put copies unchanged from an entry. headColumns are the
// columns of an entry without its model and text, and entryColumns include those two.
const (
	stateColumns = "status, send_token, attempts, attempt_no, failed_no, attempt_start_ms, verify_attempts, " +
		"transient_fails, next_ms, accepted_ms, prior_since_ms, deliverer, peer_id, reason, last_error, " +
		"parked_from, parked_error, client_message_id, user_id, turn_wait_ms, receiver"
	headColumns  = "seq, id, workspace, session, version, unknown <> 0 AS unknown, same_text_sent <> 0 AS same_text_sent, " + stateColumns
	entryColumns = headColumns + ", model, text"
)

// namedParameters turns a list of columns such as "a, b" into ":a, :b".
func namedParameters(columns string) string { return ":" + strings.ReplaceAll(columns, ", ", ", :") }

// insertRow inserts one row. into is the start of the statement, such as "INSERT INTO t". columns
// is a comma-separated list, and the values come from the matching fields of the struct row.
func insertRow(t sqltx.Tx, into, columns string, row any) error {
	_, err := sqltx.NamedExec(t, into+" ("+columns+") VALUES ("+namedParameters(columns)+")", row)
	return err
}

func rowOf(e outbox.Entry) entryRow {
	return entryRow{
		Lane: e.Lane(), Seq: e.Seq, Version: e.Version, ID: e.ID, Status: e.Status, Reason: e.Reason,
		Deliverer: e.Deliverer, Model: string(e.Model), Text: e.Text, Attempts: e.Attempts, Unknown: e.Unknown, Waits: e.Waits(),
		SendToken: e.SendToken, AttemptNo: e.AttemptNo, FailedNo: e.FailedNo, AttemptStart: toMS(e.LastAttemptAt),
		VerifyAttempts: e.VerifyAttempts, TransientFails: e.TransientFails, Next: toMS(e.NextAttemptAt),
		Accepted: toMS(e.AcceptedAt), PriorSince: toMS(e.PriorSince), PeerID: e.PeerID, LastError: e.LastError,
		ParkedFrom: e.ParkedFrom, ParkedError: e.ParkedError, ClientMessageID: e.ClientMessageID, UserID: e.UserID,
		TurnWait: toNullMS(e.TurnWaitSince), SameTextSent: e.SameTextSent, Receiver: e.Receiver,
	}
}

// entry returns an entry as it was stored, except for the secrets in old errors.
func (r entryRow) entry() outbox.Entry {
	e := outbox.Entry{
		WorkspaceID: r.Workspace, SessionID: r.Session, Seq: r.Seq, Version: r.Version, ID: r.ID, Status: r.Status, Reason: r.Reason,
		Deliverer: r.Deliverer, Text: r.Text, Attempts: r.Attempts, Unknown: r.Unknown,
		SendToken: r.SendToken, AttemptNo: r.AttemptNo, FailedNo: r.FailedNo, LastAttemptAt: fromMS(r.AttemptStart),
		VerifyAttempts: r.VerifyAttempts, TransientFails: r.TransientFails, NextAttemptAt: fromMS(r.Next),
		AcceptedAt: fromMS(r.Accepted), PriorSince: fromMS(r.PriorSince), PeerID: r.PeerID, LastError: r.LastError,
		ParkedFrom: r.ParkedFrom, ParkedError: r.ParkedError, ClientMessageID: r.ClientMessageID, UserID: r.UserID,
		TurnWaitSince: fromNullMS(r.TurnWait), SameTextSent: r.SameTextSent, Receiver: r.Receiver,
	}
	if r.Model != "" {
		e.Model = json.RawMessage(r.Model)
	}
	return redact.Stored(e)
}

// deliveredRow is a delivered record as it is stored.
type deliveredRow struct {
	entryRow
	Delivered int64  `db:"delivered_ms"`
	HookDone  bool   `db:"hook_done"`
	HookUntil int64  `db:"hook_until_ms"`
	HookRuns  int    `db:"hook_runs"`
	HookOwner string `db:"hook_owner"`
	HookError string `db:"hook_error"`
}

const deliveredColumns = "delivered_ms, hook_done <> 0 AS hook_done, hook_until_ms, hook_runs, hook_owner, hook_error, " + entryColumns

func (r deliveredRow) record() storage.DeliveredRecord {
	return storage.DeliveredRecord{
		Entry: r.entry(), At: fromMS(r.Delivered),
		HookDone: r.HookDone, HookOwner: r.HookOwner, HookUntil: fromMS(r.HookUntil), HookRuns: r.HookRuns, HookError: r.HookError,
	}
}

// leaseRow is the lease of a lane as it is stored.
type leaseRow struct {
	outbox.Lane
	Token, Owner string
	Renewals     int64
	EntryID      string `db:"entry_id"`
	Acquired     int64  `db:"acquired_ms"`
	Until        int64  `db:"until_ms"`
	Length       int64  `db:"length_ms"`
}

const (
	leaseColumns = "workspace, session, token, owner, renewals, entry_id, acquired_ms, until_ms, length_ms"
	selectLease  = "SELECT " + leaseColumns + " FROM outbox_lane "
)

func (r leaseRow) lease() outbox.Lease {
	return outbox.Lease{
		Token: r.Token, Owner: r.Owner, Renewals: r.Renewals, EntryID: r.EntryID,
		Acquired: fromMS(r.Acquired), Until: fromMS(r.Until), Length: time.Duration(r.Length) * time.Millisecond,
	}
}

// holdRow is the stored record that a workspace is parked.
type holdRow struct {
	Workspace, Reason string
	Since             int64 `db:"since_ms"`
}

const selectHold = "SELECT workspace, reason, since_ms FROM outbox_hold "

func (r holdRow) hold() outbox.Hold { return outbox.Hold{Reason: r.Reason, Since: fromMS(r.Since)} }

// misuseError returns the error for a caller that violates a precondition of the port.
func misuseError(text string) error { return &domain.Error{Code: domain.Internal, Text: text} }
