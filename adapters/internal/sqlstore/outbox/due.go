package outbox

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Queries for entries of lanes without a lease that wait, without a time or with one,
// and for interrupted sends. Each reads a page from a given place up to a time.
const (
	selectReady = `
SELECT accepted_ms AS since, seq, workspace, session FROM outbox_entry AS e
WHERE waits = 1 AND next_ms = ` + noTime + ` AND (accepted_ms, seq) > (?, ?) AND accepted_ms <= ?` + leaseless + `
ORDER BY accepted_ms, seq LIMIT ? + 0`
	selectDue = `
SELECT next_ms AS since, seq, workspace, session FROM outbox_entry AS e
WHERE waits = 1 AND next_ms <> ` + noTime + ` AND (next_ms, seq) > (?, ?) AND next_ms <= ?` + leaseless + `
ORDER BY next_ms, seq LIMIT ? + 0`
	selectInterrupted = `
SELECT accepted_ms AS since, seq, workspace, session FROM outbox_entry AS e
WHERE status IN ('delivering', 'verifying') AND send_token <> '' AND (accepted_ms, seq) > (?, ?) AND accepted_ms <= ?` + leaseless + `
ORDER BY +accepted_ms, seq LIMIT ? + 0`
	leaseless = `
  AND NOT EXISTS (SELECT 1 FROM outbox_lane AS l WHERE l.workspace = e.workspace AND l.session = e.session)`
)

// minDuePage is how many due entries are read at first. That is usually enough. Each
// page is twice as long as the one before. SQLite finds the time where a page begins by
// an index, but not the place among many entries of the same millisecond.
const minDuePage = 64

// DueLanes implements [storage.OutboxReader].
func (r *reader) DueLanes(now, beyond time.Time, yield func(storage.DueLane) bool) error {
	return r.DueLanesOf(func(string) bool { return true }, now, beyond, yield)
}

// DueLanesOf implements [storage.DueFilter]. It reads little more than yield gets, because
// there may be many due entries and few free places. It lists the workspaces only after it
// has met one that is not wanted.
func (r *reader) DueLanesOf(wanted func(string) bool, now, beyond time.Time, yield func(storage.DueLane) bool) error {
	queues := []*dueQueue{
		{query: selectInterrupted, last: dueEntry{Since: math.MinInt64}, through: math.MaxInt64},
		{query: selectReady, last: dueEntry{Since: math.MinInt64}, through: math.MaxInt64},
		{query: selectDue, last: dueEntry{Since: math.MinInt64}, through: toMS(now)},
		{query: selectDue, last: dueEntry{Since: toMS(beyond), Seq: math.MaxInt64}, through: math.MaxInt64},
	}
	seen := map[outbox.Lane]bool{}
	narrow := sync.OnceValue(func() error { return r.restrictToWanted(queues[1:], wanted, now, beyond) })
	for {
		e, ok, err := r.nextDue(queues)
		if err != nil || !ok {
			return err
		}
		if !wanted(e.Workspace) {
			if err := narrow(); err != nil {
				return err
			}
			continue
		}
		if seen[e.Lane] {
			continue
		}
		if ok, err := r.isSendable(e.Seq); err != nil {
			return err
		} else if !ok {
			continue // the lane may have another due entry
		}
		seen[e.Lane] = true
		if !yield(storage.DueLane{Lane: e.Lane, Since: fromMS(e.Since)}) {
			return nil
		}
	}
}

// dueEntry is the place of a due entry in the order of lanes.
type dueEntry struct {
	outbox.Lane
	Since, Seq int64
}

func (e dueEntry) compare(other dueEntry) int {
	return cmp.Or(cmp.Compare(e.Since, other.Since), cmp.Compare(e.Seq, other.Seq))
}

// dueQueue has due entries in order, which are read page by page.
type dueQueue struct {
	query     string
	last      dueEntry // the last entry that was read
	through   int64
	page      []dueEntry
	size      int  // size of the last page, or 0
	exhausted bool // there are no more pages

	workspaces []any // the argument that narrow has added to the query, if any
}

// nextDue returns the entry that has waited longest, and removes it from its queue.
func (r *reader) nextDue(queues []*dueQueue) (e dueEntry, ok bool, err error) {
	var from *dueQueue
	for _, q := range queues {
		if err := r.readNextPage(q); err != nil {
			return dueEntry{}, false, err
		}
		if len(q.page) > 0 && (from == nil || q.page[0].compare(from.page[0]) < 0) {
			from = q
		}
	}
	if from == nil {
		return dueEntry{}, false, nil
	}
	e, from.page = from.page[0], from.page[1:]
	return e, true, nil
}

// readNextPage reads the next page of an empty queue.
func (r *reader) readNextPage(q *dueQueue) (err error) {
	if q.exhausted || len(q.page) > 0 {
		return nil
	}
	q.size = max(2*q.size, minDuePage)
	args := slices.Concat(q.workspaces, []any{q.last.Since, q.last.Seq, q.through, q.size})
	err = r.tx.Select(&q.page, q.query, args...)
	if q.exhausted = len(q.page) < q.size; !q.exhausted {
		q.last = q.page[q.size-1]
	}
	return err
}

// isSendable reports whether a due entry can be read, and waits or was interrupted.
func (r *reader) isSendable(seq int64) (bool, error) {
	var row entryRow
	ok, err := r.tx.Get(&row, "SELECT "+headColumns+" FROM outbox_entry WHERE seq = ?", seq)
	e := row.entry()
	return ok && e.Check() == nil && (e.Waits() || e.Interrupted()), err
}
