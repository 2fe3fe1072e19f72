package outbox

import (
	"database/sql"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// laneWriter reads and changes one lane in one transaction.
type laneWriter struct {
	tx   sqltx.Tx
	lane outbox.Lane
	// holds caches whether each workspace is parked, and is shared by all lanes of the transaction.
	// A nil value means that the workspace is not parked.
	holds map[string]*outbox.Hold
}

var _ storage.LaneWriter = (*laneWriter)(nil)

// laneArgs returns the lane's workspace and session, followed by args.
func (w *laneWriter) laneArgs(args ...any) []any {
	return append([]any{w.lane.Workspace, w.lane.Session}, args...)
}

// Lease implements [storage.LaneReader].
func (w *laneWriter) Lease() (lease outbox.Lease, ok bool, err error) {
	var row leaseRow
	if ok, err = w.tx.Get(&row, selectLease+"WHERE workspace = +? AND session = +?", w.laneArgs()...); ok {
		lease = row.lease()
	}
	return lease, ok, err
}

const selectHeads = "SELECT " + headColumns + " FROM outbox_entry WHERE workspace = +? AND session = +? ORDER BY seq"

// Heads implements [storage.LaneReader].
func (w *laneWriter) Heads() (heads []outbox.Entry, err error) {
	var rows []entryRow
	err = w.tx.Select(&rows, selectHeads, w.laneArgs()...)
	for _, row := range rows {
		heads = append(heads, row.entry().Readable())
	}
	return heads, err
}

// ofLane selects an entry by its id, provided that it is in the lane.
const ofLane = " FROM outbox_entry WHERE +workspace = +? AND +session = +? AND id = +?"

// Entry implements [storage.LaneReader].
func (w *laneWriter) Entry(id string) (e outbox.Entry, ok bool, err error) {
	var row entryRow
	if ok, err = w.tx.Get(&row, "SELECT "+entryColumns+ofLane, w.laneArgs(id)...); ok {
		e = row.entry().Readable()
	}
	return e, ok, err
}

// Held implements [storage.LaneReader].
func (w *laneWriter) Held() (n int, err error) {
	_, err = w.tx.Get(&n, "SELECT COUNT(*) FROM outbox_entry WHERE workspace = +? AND session = +?", w.laneArgs()...)
	return n, err
}

// Dedupe implements [storage.LaneReader].
func (w *laneWriter) Dedupe(clientMessageID string) (record outbox.Dedupe, ok bool, err error) {
	var accepted int64
	var ended sql.NullInt64
	err = w.tx.Scan(`
SELECT entry_id, digest, final, accepted_ms, ended_ms FROM outbox_dedupe WHERE workspace = +? AND session = +? AND client_message_id = +?`,
		w.laneArgs(clientMessageID), []any{&record.EntryID, &record.Digest, &record.Final, &accepted, &ended}, func() (bool, error) {
			record.Lane, record.ClientMessageID = w.lane, clientMessageID
			record.AcceptedAt, record.EndedAt = fromMS(accepted), fromNullMS(ended)
			ok = true
			return false, nil
		})
	return record, ok, err
}

// WorkspaceHold implements [storage.LaneReader].
func (w *laneWriter) WorkspaceHold() (hold outbox.Hold, ok bool, err error) {
	found, known := w.holds[w.lane.Workspace]
	if !known {
		var row holdRow
		if ok, err = w.tx.Get(&row, selectHold+"WHERE workspace = ?", w.lane.Workspace); err != nil {
			return hold, false, err
		}
		if ok {
			found = new(row.hold())
		}
		w.holds[w.lane.Workspace] = found
	}
	if found == nil {
		return hold, false, nil
	}
	return *found, true, nil
}

// Insert implements [storage.LaneWriter].
func (w *laneWriter) Insert(entry outbox.Entry) error {
	if err := w.checkEntry(entry); err != nil {
		return err
	}
	r := rowOf(entry) // named parameters would make an accept a tenth slower
	_, err := w.tx.Exec(`
INSERT INTO outbox_entry (version, workspace, session, id, waits, unknown, same_text_sent, model, text, `+stateColumns+`)
VALUES (1, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		r.Workspace, r.Session, r.ID, r.Waits, r.Unknown, r.SameTextSent, r.Model, r.Text,
		r.Status, r.SendToken, r.Attempts, r.AttemptNo, r.FailedNo, r.AttemptStart, r.VerifyAttempts,
		r.TransientFails, r.Next, r.Accepted, r.PriorSince, r.Deliverer, r.PeerID, r.Reason, r.LastError,
		r.ParkedFrom, r.ParkedError, r.ClientMessageID, r.UserID, r.TurnWait, r.Receiver)
	return err
}

// Put implements [storage.LaneWriter].
func (w *laneWriter) Put(entry outbox.Entry) error {
	if err := w.checkEntry(entry); err != nil {
		return err
	}
	const columns = "waits, unknown, same_text_sent, " + stateColumns
	return w.requireEntry(entry.ID)(sqltx.NamedExec(w.tx, "UPDATE outbox_entry SET version = version + 1, ("+columns+") = ("+namedParameters(columns)+`)
WHERE +workspace = +:workspace AND +session = +:session AND id = +:id`, rowOf(entry)))
}

// Remove implements [storage.LaneWriter].
func (w *laneWriter) Remove(entryID, final string, at time.Time) error {
	_, err := w.tx.Exec(`
UPDATE outbox_dedupe SET final = ?, ended_ms = ? WHERE final = '' AND entry_id = +? AND +workspace = +? AND +session = +?`,
		final, toMS(at), entryID, w.lane.Workspace, w.lane.Session)
	if err != nil {
		return err
	}
	return w.requireEntry(entryID)(w.tx.Exec("DELETE"+ofLane, w.laneArgs(entryID)...))
}

// PutDedupe implements [storage.LaneWriter].
func (w *laneWriter) PutDedupe(record outbox.Dedupe) error {
	if record.Lane != w.lane || record.ClientMessageID == "" {
		return misuseError(fmt.Sprintf("the dedupe record %q is not of this lane", record.ClientMessageID))
	}
	_, err := w.tx.Exec(`
INSERT OR REPLACE INTO outbox_dedupe (workspace, session, client_message_id, entry_id, digest, accepted_ms, final, ended_ms)
VALUES (?, ?, ?, ?, ?, ?, ?, ?)`,
		w.laneArgs(record.ClientMessageID, record.EntryID, record.Digest, toMS(record.AcceptedAt), record.Final, toNullMS(record.EndedAt))...)
	return err
}

// PutDelivered implements [storage.LaneWriter].
func (w *laneWriter) PutDelivered(record storage.DeliveredRecord) error {
	e := record.Entry
	if err := w.checkEntry(e); err != nil {
		return err
	}
	if record.HookDone {
		e.Text, e.Model = "", nil
	}
	const columns = "workspace, session, id, seq, version, unknown, same_text_sent, model, text, " +
		"delivered_ms, hook_done, hook_until_ms, hook_runs, hook_owner, hook_error, " + stateColumns
	return insertRow(w.tx, "INSERT OR REPLACE INTO outbox_delivered", columns, deliveredRow{
		entryRow: rowOf(e), Delivered: toMS(record.At),
		HookDone: record.HookDone, HookUntil: toMS(record.HookUntil), HookRuns: record.HookRuns, HookOwner: record.HookOwner, HookError: record.HookError,
	})
}

// PutLease implements [storage.LaneWriter].
func (w *laneWriter) PutLease(lease outbox.Lease) error {
	return insertRow(w.tx, "INSERT OR REPLACE INTO outbox_lane", leaseColumns, leaseRow{
		Lane: w.lane, Token: lease.Token, Owner: lease.Owner, Renewals: lease.Renewals, EntryID: lease.EntryID,
		Acquired: toMS(lease.Acquired), Until: toMS(lease.Until), Length: lease.Length.Milliseconds(),
	})
}

// DropLease implements [storage.LaneWriter].
func (w *laneWriter) DropLease() error {
	_, err := w.tx.Exec("DELETE FROM outbox_lane WHERE workspace = +? AND session = +?", w.laneArgs()...)
	return err
}

// checkEntry returns an error if the entry is invalid or belongs to another lane.
func (w *laneWriter) checkEntry(e outbox.Entry) error {
	if e.Lane() != w.lane {
		return misuseError(fmt.Sprintf("the entry %q is of another lane", e.ID))
	}
	if err := e.Check(); err != nil {
		return misuseError(fmt.Sprintf("the entry %q makes no sense: %v", e.ID, err))
	}
	return nil
}

// requireEntry returns a function that checks the result of an Exec. It fails if no row was
// changed, which means that the lane has no such entry.
func (w *laneWriter) requireEntry(entryID string) func(changed int64, err error) error {
	return func(changed int64, err error) error {
		if err == nil && changed == 0 {
			return misuseError(fmt.Sprintf("the lane has no entry %q", entryID))
		}
		return err
	}
}
