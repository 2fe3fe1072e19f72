package outbox

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// laneWriter reads and changes one lane. The lane's lease, its number of entries and whether its
// workspace is parked are read when the transaction begins. The methods that write keep those
// fields up to date.
type laneWriter struct {
	tx         *db.Tx
	lane       outbox.Lane
	lease      *outbox.Lease // nil if the lane is not leased
	hold       *outbox.Hold  // nil unless the workspace is parked
	entryCount int
	writes     int        // statements so far
	ahead      prefetched // the zero value once the lane has changed
}

var _ storage.SharedLaneWriter = (*laneWriter)(nil)

// laneFactsSQL returns the query whose single row newLaneWriter parses.
func laneFactsSQL(lane outbox.Lane) string {
	in := fmt.Sprintf("workspace = %s AND session = %s", db.Quote(lane.Workspace), db.Quote(lane.Session))
	return "SELECT " + leaseColumns + ", h.reason, h.since_ms, (SELECT count(*) FROM outbox_entry WHERE " + in + `)
FROM (SELECT) AS one LEFT JOIN outbox_lease AS l ON ` + in + `
LEFT JOIN outbox_hold AS h ON h.workspace = ` + db.Quote(lane.Workspace)
}

// In the row of laneFactsSQL, these columns follow leaseColumns.
const holdReasonColumn, holdSinceColumn, countColumn = 9, 10, 11

func newLaneWriter(t *db.Tx, lane outbox.Lane, row db.Row) *laneWriter {
	w := &laneWriter{tx: t, lane: lane}
	if row[0] != nil { // without a lease, all leaseColumns are NULL
		lease := leaseFrom(row).Lease
		w.lease = &lease
	}
	if row[holdReasonColumn] != nil {
		w.hold = &outbox.Hold{Reason: row.Text(holdReasonColumn), Since: fromMS(row.Int(holdSinceColumn))}
	}
	w.entryCount = int(row.Int(countColumn))
	return w
}

// write queues a statement that changes the lane.
func (w *laneWriter) write(query string, args ...any) error {
	w.writes, w.ahead = w.writes+1, prefetched{}
	return w.tx.Later(query, args...)
}

// Lease implements [storage.LaneReader].
func (w *laneWriter) Lease() (lease outbox.Lease, ok bool, err error) {
	if w.lease != nil {
		lease = *w.lease
	}
	return lease, w.lease != nil, nil
}

// WorkspaceHold implements [storage.LaneReader].
func (w *laneWriter) WorkspaceHold() (hold outbox.Hold, ok bool, err error) {
	if w.hold != nil {
		hold = *w.hold
	}
	return hold, w.hold != nil, nil
}

// Held implements [storage.LaneReader].
func (w *laneWriter) Held() (int, error) { return w.entryCount, nil }

// Heads implements [storage.LaneReader].
func (w *laneWriter) Heads() (heads []outbox.Entry, err error) {
	if w.ahead.Heads {
		for _, row := range w.ahead.entries {
			heads = append(heads, row.entry().Readable())
		}
		return heads, nil
	}
	return queryEntries(w.tx, headColumns, "WHERE workspace = $1 AND session = $2 ORDER BY seq", w.lane.Workspace, w.lane.Session)
}

// ofLane selects an entry by its id, provided that it is in the lane. Its parameters are the first
// three of stateColumns, so Put needs no further arguments for it.
const ofLane = "WHERE id = $1 AND workspace = $2 AND session = $3"

// Entry implements [storage.LaneReader].
func (w *laneWriter) Entry(id string) (entry outbox.Entry, ok bool, err error) {
	for _, row := range w.ahead.entries {
		if row.ID == id && row.prompt != nil {
			return row.entry().Readable(), true, nil
		}
	}
	found, err := queryEntries(w.tx, entryColumns, ofLane, id, w.lane.Workspace, w.lane.Session)
	if err != nil || len(found) == 0 {
		return entry, false, err
	}
	return found[0], true, nil
}

// Dedupe implements [storage.LaneReader].
func (w *laneWriter) Dedupe(clientMessageID string) (record outbox.Dedupe, ok bool, err error) {
	if clientMessageID != "" && clientMessageID == w.ahead.Dedupe && w.ahead.facts.Int(hasDedupeColumn) == 0 {
		return outbox.Dedupe{}, false, nil
	}
	record = outbox.Dedupe{Lane: w.lane, ClientMessageID: clientMessageID}
	ok, err = w.tx.Row([]any{&record.EntryID, &record.Digest, millisColumn{&record.AcceptedAt}, &record.Final, nullMillisColumn{&record.EndedAt}}, `
SELECT entry_id, digest, accepted_ms, final, ended_ms FROM outbox_dedupe
WHERE workspace = $1 AND session = $2 AND client_message_id = $3`, w.lane.Workspace, w.lane.Session, clientMessageID)
	if err != nil || !ok {
		return outbox.Dedupe{}, false, err
	}
	return record, true, nil
}

// PutLease implements [storage.LaneTurn].
func (w *laneWriter) PutLease(l outbox.Lease) error {
	w.lease = &l
	return w.write(`
INSERT INTO outbox_lease (workspace, session, token, owner, acquired_ms, until_ms, length_ms, renewals, entry_id)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)
ON CONFLICT (workspace, session) DO UPDATE SET token = excluded.token, owner = excluded.owner, acquired_ms = excluded.acquired_ms,
  until_ms = excluded.until_ms, length_ms = excluded.length_ms, renewals = excluded.renewals, entry_id = excluded.entry_id`,
		w.lane.Workspace, w.lane.Session, l.Token, l.Owner, toMS(l.Acquired), toMS(l.Until), l.Length.Milliseconds(), l.Renewals, l.EntryID)
}

// DropLease implements [storage.LaneTurn].
func (w *laneWriter) DropLease() error {
	if w.lease == nil {
		return nil
	}
	w.lease = nil
	return w.write("DELETE FROM outbox_lease WHERE workspace = $1 AND session = $2", w.lane.Workspace, w.lane.Session)
}

// Insert implements [storage.LaneWriter].
func (w *laneWriter) Insert(e outbox.Entry) error {
	if err := w.checkEntry(e); err != nil {
		return err
	}
	w.entryCount++
	w.tx.HintAfterCommit(storage.OutboxTopic, 1)
	values := append(stateFields(&e), waitingSince(e), []byte(e.Text), []byte(e.Model))
	return w.write("INSERT INTO outbox_entry ("+stateColumns+", since_ms, prompt, model) VALUES ("+placeholders(len(values))+")", values...)
}

// Put implements [storage.LaneWriter].
func (w *laneWriter) Put(e outbox.Entry) error {
	if err := w.checkEntry(e); err != nil {
		return err
	}
	values := append(stateFields(&e), waitingSince(e))
	return w.write(db.FailIfNone("UPDATE outbox_entry SET version = version + 1, ("+stateColumns+", since_ms) = ("+placeholders(len(values))+") "+ofLane), values...)
}

// Remove implements [storage.LaneWriter]. IS TRUE keeps the server from reading all of the session's ids by the primary key.
func (w *laneWriter) Remove(entryID, final string, at time.Time) error {
	w.entryCount--
	err := w.write("UPDATE outbox_dedupe SET final = $4, ended_ms = $5 WHERE final = '' AND entry_id = $1 AND (workspace = $2 AND session = $3) IS TRUE",
		entryID, w.lane.Workspace, w.lane.Session, final, toMS(at))
	if err != nil {
		return err
	}
	return w.write(db.FailIfNone("DELETE FROM outbox_entry "+ofLane), entryID, w.lane.Workspace, w.lane.Session)
}

// PutDedupe implements [storage.LaneWriter].
func (w *laneWriter) PutDedupe(d outbox.Dedupe) error {
	if d.Lane != w.lane || d.ClientMessageID == "" {
		return misuseError("the dedupe record %q is not of this lane", d.ClientMessageID)
	}
	return w.write(`
INSERT INTO outbox_dedupe (workspace, session, client_message_id, entry_id, digest, accepted_ms, final, ended_ms) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
ON CONFLICT (workspace, session, client_message_id) DO UPDATE SET entry_id = excluded.entry_id, digest = excluded.digest,
  accepted_ms = excluded.accepted_ms, final = excluded.final, ended_ms = excluded.ended_ms`,
		w.lane.Workspace, w.lane.Session, d.ClientMessageID, d.EntryID, d.Digest, toMS(d.AcceptedAt), d.Final, nullMillisColumn{&d.EndedAt})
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
	values := append(stateFields(&e), e.Seq, e.Version, []byte(e.Text), []byte(e.Model),
		toMS(record.At), record.HookDone, record.HookOwner, toMS(record.HookUntil), record.HookRuns, record.HookError)
	return w.write("INSERT INTO outbox_delivered ("+deliveredColumns+") VALUES ("+placeholders(len(values))+")", values...)
}

// SettleHook implements [storage.SharedLaneWriter].
func (w *laneWriter) SettleHook(entryID, owner string, done bool, again time.Time, failure string) error {
	query, args := settleHookSQL(entryID, owner, done, again, failure)
	return w.write(query, args...)
}

// checkEntry returns an error if the entry is invalid or belongs to another lane.
func (w *laneWriter) checkEntry(e outbox.Entry) error {
	if e.Lane() != w.lane {
		return misuseError("the entry %q is of another lane", e.ID)
	}
	if err := e.Check(); err != nil {
		return misuseError("the entry %q is not valid: %v", e.ID, err)
	}
	return nil
}

// misuseError returns the error for a caller that violates a precondition of the port.
func misuseError(format string, args ...any) error {
	return &domain.Error{Code: domain.Internal, Text: fmt.Sprintf(format, args...)}
}
