package outbox

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The first page of due entries is usually enough. The second one fills a worker's queue, and further
// ones double.
const firstDuePage, secondDuePage = 64, 512

// dueRow is a due entry, with only the fields that name its lane and show whether it is readable.
type dueRow struct {
	outbox.Entry
	since  int64
	behind bool // its lane has an earlier entry; only read if a route is strict
}

func dueDest(d *dueRow) []any {
	return []any{&d.since, &d.Seq, &d.WorkspaceID, &d.SessionID, &d.Status, &d.ParkedFrom, &d.Attempts, &d.behind}
}

// orEndOf returns the later of d's position and the end of a millisecond.
func (d dueRow) orEndOf(ms int64) (since, seq int64) {
	if d.since > ms {
		return d.since, d.Seq
	}
	return ms, math.MaxInt64
}

// DueLanes implements [storage.OutboxReader].
func (r reader) DueLanes(now, beyond time.Time, yield func(storage.DueLane) bool) error {
	return r.DueLanesOf(func(string) bool { return true }, now, beyond, yield)
}

// DueLanesOf implements [storage.OutboxReader]. It reads page by page, because many entries may be due
// while the worker has few free slots. Each query excludes the unwanted workspaces that earlier
// pages contained.
func (r reader) DueLanesOf(wanted func(string) bool, now, beyond time.Time, yield func(storage.DueLane) bool) error {
	seen := map[outbox.Lane]bool{}
	unwanted := []string{} // not nil, which would be sent as NULL
	query, last := r.dueSQL(), dueRow{since: math.MinInt64}

	for size := firstDuePage; ; size = max(2*size, secondDuePage) {
		futureSince, futureSeq := last.orEndOf(toMS(now))
		farSince, farSeq := last.orEndOf(max(toMS(now), toMS(beyond)))
		page, err := db.Collect(r.tx, dueDest, query, toMS(now), toMS(beyond), size, unwanted, last.since, last.Seq, futureSince, futureSeq, farSince, farSeq)
		if err != nil {
			return err
		}

		for _, d := range page {
			last = d
			blocked := d.behind && r.scan.IsStrict(d.WorkspaceID)
			if !wanted(d.WorkspaceID) {
				unwanted = append(unwanted, d.WorkspaceID)
			} else if lane := d.Lane(); !seen[lane] && !blocked && d.Check() == nil {
				seen[lane] = true
				if !yield(storage.DueLane{Lane: lane, Since: fromMS(d.since)}) {
					return nil
				}
			}
		}

		if len(page) < size {
			return nil
		}
		slices.Sort(unwanted)
		unwanted = slices.Compact(unwanted)
	}
}

// isHeldBack is true for an entry e whose lane is held back. The subquery stops at the first earlier entry that is due
// or holds back the lane, which is usually the lane's first. holdsBack is the twin of [outbox.Entry.HoldsBack].
//
// BETWEEN keeps the session in the sort order, which only the lane's index provides. With an equality, statistics from
// a time with few sessions could make the server walk through all lanes by the primary key.
const (
	isHeldBack = `coalesce((SELECT NOT ` + isDue + ` FROM outbox_entry AS f
  WHERE f.workspace = e.workspace AND f.session BETWEEN e.session AND e.session AND f.seq < e.seq
    AND ` + needsWorker + ` AND (` + isDue + ` OR ` + holdsBack + `)
  ORDER BY f.session, f.seq LIMIT 1), false)`
	needsWorker = "(status IN ('delivering', 'verifying') OR status = 'pending' AND send_token = '')"
	isDue       = "(send_token <> '' OR next_attempt_ms <= $1 OR next_attempt_ms > $2)"
	holdsBack   = "(status = 'pending' AND transient_fails > 0 AND (failed_no < attempt_no OR attempts = 0) AND NOT unknown)"
)

// dueSQL returns the query for a page of dueRow. It reads three ranges of since_ms: up to now ($1), up to
// beyond ($2), and the rest. The second holds all entries that wait for a retry. Of that range only those are
// due that were accepted before the clock went back, and the index outbox_entry_ready finds them (OUT-3.5).
//
// OFFSET 0 keeps each subquery a lookup in an index, so that a range is read only until the page is full.
func (r reader) dueSQL() string {
	const isBehind = "EXISTS (SELECT FROM outbox_entry AS f WHERE f.workspace = e.workspace AND f.session = e.session AND f.seq < e.seq OFFSET 0)"
	behind, due := "false", isDue+` AND workspace <> ALL ($4::text[])
  AND NOT EXISTS (SELECT FROM outbox_lease AS l WHERE l.workspace = e.workspace AND l.session = e.session OFFSET 0)`
	mustWait := isHeldBack
	if r.scan != nil {
		due += " AND NOT EXISTS (SELECT FROM outbox_hold AS h WHERE h.workspace = e.workspace OFFSET 0)"
		if r.scan.AllStrict {
			mustWait = isBehind
		} else if r.scan.IsStrict != nil {
			behind = isBehind
		}
	}
	due += " AND NOT " + mustWait

	inRange := func(column, bounds string) string {
		return fmt.Sprintf("(SELECT since_ms, seq, workspace, session, status, parked_from, %s, %s FROM outbox_entry AS e\nWHERE %s AND %s ORDER BY %s, seq LIMIT $3)",
			negativeIfInvalid, behind, bounds, due, column)
	}
	return inRange("since_ms", "(since_ms, seq) > ($5, $6) AND since_ms <= $1") +
		" UNION ALL " + inRange("accepted_ms", "since_ms = accepted_ms AND (accepted_ms, seq) > ($7, $8) AND accepted_ms <= $2") +
		" UNION ALL " + inRange("since_ms", "since_ms IS NOT NULL AND (since_ms, seq) > ($9, $10)") + " ORDER BY 1, 2 LIMIT $3"
}
