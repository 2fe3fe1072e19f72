package outbox

import (
	"database/sql/driver"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/redact"
	"github.com/tundish-go/tundish/ports/storage"
)

func toMS(t time.Time) int64 { return t.UnixMilli() }

func fromMS(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// millisColumn converts between a time and a column of Unix milliseconds.
type millisColumn struct{ *time.Time }

// Scan implements [sql.Scanner].
func (i millisColumn) Scan(ms any) error {
	n, ok := ms.(int64)
	if !ok {
		return fmt.Errorf("%v is not a time", ms)
	}
	*i.Time = fromMS(n)
	return nil
}

// Value implements [driver.Valuer].
func (i millisColumn) Value() (driver.Value, error) { return toMS(*i.Time), nil }

// nullMillisColumn is millisColumn for a column in which NULL stands for the zero time.
type nullMillisColumn struct{ *time.Time }

// Scan implements [sql.Scanner].
func (i nullMillisColumn) Scan(ms any) error {
	if ms == nil {
		*i.Time = time.Time{}
		return nil
	}
	return millisColumn(i).Scan(ms)
}

// Value implements [driver.Valuer].
func (i nullMillisColumn) Value() (driver.Value, error) {
	if i.IsZero() {
		return nil, nil
	}
	return toMS(*i.Time), nil
}

// stateColumns are the columns of an entry, except for seq, version and since_ms, and the large
// columns prompt and model.
const stateColumns = `id, workspace, session, client_message_id, user_id, accepted_ms, status, reason, last_error, unknown,
  attempts, attempt_no, failed_no, last_attempt_ms, verify_attempts, transient_fails, next_attempt_ms, prior_since_ms,
  deliverer, peer_id, parked_from, parked_error, send_token, turn_wait_ms, same_text_sent, receiver`

// stateFields returns pointers to the fields of e for stateColumns. They serve both as scan
// destinations and as arguments.
func stateFields(e *outbox.Entry) []any {
	return []any{
		&e.ID, &e.WorkspaceID, &e.SessionID, &e.ClientMessageID, &e.UserID, millisColumn{&e.AcceptedAt}, &e.Status, &e.Reason, &e.LastError, &e.Unknown,
		&e.Attempts, &e.AttemptNo, &e.FailedNo, millisColumn{&e.LastAttemptAt}, &e.VerifyAttempts, &e.TransientFails, millisColumn{&e.NextAttemptAt}, millisColumn{&e.PriorSince},
		&e.Deliverer, &e.PeerID, &e.ParkedFrom, &e.ParkedError, &e.SendToken, nullMillisColumn{&e.TurnWaitSince}, &e.SameTextSent, &e.Receiver,
	}
}

// entryRow is an entry as it is stored.
type entryRow struct {
	outbox.Entry
	prompt, model []byte
}

const (
	entryColumns = stateColumns + ", seq, version, prompt, model"
	headColumns  = stateColumns + ", seq, version, ''::bytea, NULL::bytea"
)

func entryDest(r *entryRow) []any {
	return append(stateFields(&r.Entry), &r.Seq, &r.Version, &r.prompt, &r.model)
}

// entry returns the entry as it was stored, except for the secrets in old errors.
func (r entryRow) entry() outbox.Entry {
	e := redact.Stored(r.Entry)
	e.Text, e.Model = string(r.prompt), r.model
	return e
}

// waitingSince returns the value of since_ms, which orders the entries that are waiting or being
// sent. It is nil for all other entries.
func waitingSince(e outbox.Entry) any {
	switch {
	case e.Interrupted(), e.Waits() && e.NextAttemptAt.IsZero():
		return toMS(e.AcceptedAt)
	case e.Waits():
		return toMS(e.NextAttemptAt)
	}
	return nil
}

// placeholders returns $1, $2 and so on, up to n.
func placeholders(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, ", $%d", i+1)
	}
	return b.String()[2:]
}

// leaseColumns are the columns that leaseFrom parses.
const leaseColumns = "l.workspace, l.session, l.token, l.owner, l.acquired_ms, l.until_ms, l.length_ms, l.renewals, l.entry_id"

func leaseFrom(r db.Row) storage.LaneLease {
	return storage.LaneLease{Lane: outbox.Lane{Workspace: r.Text(0), Session: r.Text(1)}, Lease: outbox.Lease{
		Token: r.Text(2), Owner: r.Text(3), Acquired: fromMS(r.Int(4)), Until: fromMS(r.Int(5)),
		Length: time.Duration(r.Int(6)) * time.Millisecond, Renewals: r.Int(7), EntryID: r.Text(8),
	}}
}

const deliveredColumns = entryColumns + ", delivered_ms, hook_done, hook_owner, hook_until_ms, hook_runs, hook_error"

// deliveredRow is a delivered record as it is stored.
type deliveredRow struct {
	entryRow
	storage.DeliveredRecord
}

func deliveredDest(r *deliveredRow) []any {
	return append(entryDest(&r.entryRow), millisColumn{&r.At}, &r.HookDone, &r.HookOwner, millisColumn{&r.HookUntil}, &r.HookRuns, &r.HookError)
}

func (r deliveredRow) record() storage.DeliveredRecord {
	record := r.DeliveredRecord
	record.Entry = r.entry()
	return record
}
