package outbox

import (
	"fmt"
	"math"
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// reader reads a snapshot of the outbox. The leases and holds were read when the transaction began.
type reader struct {
	tx    *db.Tx
	holds []storage.WorkspaceHold
	scan  *storage.OutboxScan // nil unless a worker looks for work
}

var _ storage.OutboxReader = reader{}

// queryEntries returns the entries that the clauses in rest select. An invalid entry is returned
// with the status unreadable.
func queryEntries(t *db.Tx, columns, rest string, args ...any) ([]outbox.Entry, error) {
	var row entryRow
	var found []outbox.Entry
	err := t.Rows(entryDest(&row), func() { found = append(found, row.entry().Readable()) }, "SELECT "+columns+" FROM outbox_entry "+rest, args...)
	return found, err
}

// Leases implements [storage.OutboxReader].
func (r reader) Leases() (leases []storage.LaneLease, err error) {
	for _, row := range r.tx.Facts() {
		leases = append(leases, leaseFrom(row))
	}
	return leases, nil
}

// minPage is the smallest size of the second and later pages of Entries. Those pages are needed
// when some rows of the first turn out not to match.
const minPage = 256

// Entries implements [storage.OutboxReader].
func (r reader) Entries(query storage.EntryQuery) (found []outbox.Entry, err error) {
	columns, limit := entryColumns, math.MaxInt
	if query.HeadsOnly {
		columns = headColumns
	}
	if query.Limit > 0 {
		limit = query.Limit
	}
	if query.Workspace == "" {
		query.Session = ""
	}

	storedStatus := query.Status
	if storedStatus == outbox.StatusUnreadable { // never stored; each page is filtered for it below
		storedStatus = ""
	}

	where, args := "WHERE seq > $1", []any{query.AfterSeq}
	for _, condition := range []struct{ column, value string }{
		{"workspace", query.Workspace}, {"session", query.Session}, {"status", storedStatus},
	} {
		if condition.value != "" {
			args = append(args, condition.value)
			where += fmt.Sprintf(" AND %s = $%d", condition.column, len(args))
		}
	}
	if c := query.Checks; !c.Now.IsZero() {
		where += fmt.Sprintf(" AND unknown AND greatest(accepted_ms, last_attempt_ms) >= $%d AND (next_attempt_ms <= $%d OR next_attempt_ms > $%d)",
			len(args)+1, len(args)+2, len(args)+3)
		args = append(args, toMS(c.Since), toMS(c.Now), toMS(c.Beyond))
	}

	for size := limit; ; size = max(size, minPage) {
		page, err := queryEntries(r.tx, columns, fmt.Sprintf("%s ORDER BY seq LIMIT %d", where, size), args...)
		if err != nil {
			return nil, err
		}
		if query.Status == "" {
			return page, nil
		}
		for _, e := range page {
			args[0] = e.Seq // the next page starts after this entry
			if e.Status == query.Status {
				found = append(found, e)
			}
		}
		if len(page) < size || len(found) >= limit {
			return found[:min(len(found), limit)], nil
		}
	}
}

// Holds implements [storage.OutboxReader].
func (r reader) Holds() ([]storage.WorkspaceHold, error) { return slices.Clone(r.holds), nil }

// Dedupe implements [storage.OutboxReader].
func (r reader) Dedupe(lane outbox.Lane, clientMessageID string) (outbox.Dedupe, bool, error) {
	return (&laneWriter{tx: r.tx, lane: lane}).Dedupe(clientMessageID)
}

// negativeIfInvalid stands for the column attempts in a query that reads no other counter. It is negative
// if any of them is invalid, so that the entry counts as unreadable.
const negativeIfInvalid = "least(0, attempts, verify_attempts, transient_fails, failed_no, attempt_no - failed_no)"

// Figures implements [storage.OutboxReader].
func (r reader) Figures() (map[string]int64, error) {
	figures, err := r.StoredFigures()
	if err != nil {
		return nil, err
	}

	var row entryRow
	var value int64
	err = r.tx.Rows([]any{&row.Status, &row.ParkedFrom, &row.Attempts, &value}, func() { figures["entries."+row.entry().Readable().Status] += value }, `
SELECT status, parked_from, `+negativeIfInvalid+`, count(*)
FROM outbox_entry GROUP BY 1, 2, 3`)
	return figures, err
}
