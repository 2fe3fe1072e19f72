package outbox

import (
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxPrefetchedPrompt is the size in bytes up to which a prompt is fetched before it has been chosen.
const maxPrefetchedPrompt = 32 << 10

// shortLockWaitSQL limits for how many milliseconds a shared transaction waits for a row that another has
// locked, such as an operator's open transaction. All changes behind it wait that long too.
const shortLockWaitSQL = "SELECT set_config('lock_timeout', '50', true)"

// prefetched is what the opening of a shared transaction has read for one change.
type prefetched struct {
	storage.LaneReads            // what the fields below hold
	entries           []entryRow // in the order of acceptance; prompt is nil if it was left out
	facts             db.Row     // as in laneFactsSQL, and then whether the dedupe record exists
}

const hasDedupeColumn = countColumn + 1

// updateLanes implements [storage.OutboxShortcuts]. It takes two round trips, unless a change reads something
// that it has not announced. It waits for no lock of a lane, so it cannot deadlock with another call.
func (s Store) updateLanes(ctx context.Context, changes []*storage.LaneChange) error {
	ahead := make([]prefetched, len(changes))
	p := db.Purpose{Op: "write to", Writes: true, Facts: s.tryLocksSQL(changes), Ahead: func() []db.Question {
		return append(prefetch(changes, ahead), db.Question{SQL: shortLockWaitSQL, Dest: []any{new([]byte)}, Next: func() {}})
	}}

	begun := false
	err := s.db.Update(ctx, p, func(t *db.Tx) error {
		begun = true
		writers := map[outbox.Lane]*laneWriter{}
		for i, c := range changes {
			if locked := t.Facts()[0].Int(i) == 1; !locked {
				c.Err = storage.ErrLaneLocked
				continue
			}

			w := writers[c.Lane]
			if w == nil {
				w = newLaneWriter(t, c.Lane, ahead[i].facts)
				writers[c.Lane] = w
			}

			writesBefore := w.writes
			if writesBefore == 0 {
				w.ahead = ahead[i]
			}
			if c.Err = c.Apply(w); c.Err != nil && w.writes > writesBefore {
				return c.Err
			}
		}
		return nil
	})

	if mayHaveMetLockedRow := begun && domain.CodeOf(err) == domain.Busy; !mayHaveMetLockedRow {
		return err
	}
	for _, c := range changes { // nothing was stored, and the server does not say whose row it was
		c.Err = storage.ErrLaneLocked
	}
	return nil
}

// tryLocksSQL returns a query with a column for each change, which is 1 if it has got the locks of withLane.
func (s Store) tryLocksSQL(changes []*storage.LaneChange) string {
	columns := make([]string, len(changes))
	for i, c := range changes {
		columns[i] = fmt.Sprintf("(pg_try_advisory_xact_lock_shared(%s) AND pg_try_advisory_xact_lock(%s))::int", s.db.LockKey(workspaceLock(c.Lane.Workspace)), s.db.LockKey(laneLock(c.Lane)))
	}
	return "SELECT " + strings.Join(columns, ", ")
}

// prefetch returns the queries that fill ahead. As statements of their own, they see all that was committed
// before the locks were taken. OFFSET 0 keeps each subquery a lookup in an index.
func prefetch(changes []*storage.LaneChange, ahead []prefetched) []db.Question {
	var all, withEntry, withHeads []string
	for i, c := range changes {
		ahead[i] = prefetched{LaneReads: c.Reads}
		row := func(id string) string {
			return fmt.Sprintf("(%d, %s, %s, %s)", i, db.Quote(c.Lane.Workspace), db.Quote(c.Lane.Session), db.Quote(id))
		}
		all = append(all, row(c.Reads.Dedupe))
		if c.Reads.Heads {
			withHeads = append(withHeads, row(""))
		} else if c.Reads.Entry != "" {
			withEntry = append(withEntry, row(c.Reads.Entry))
		}
	}

	questions := []db.Question{factsQuestion(all, ahead)}
	var i int
	var entry entryRow
	dest, keep := append(entryDest(&entry), &i), func() { ahead[i].entries = append(ahead[i].entries, entry) }
	if withEntry != nil {
		questions = append(questions, db.Question{Dest: dest, Next: keep, SQL: "SELECT " + entryColumns + ", i" + fromChanges(withEntry) +
			", LATERAL (SELECT " + entryColumns + " FROM outbox_entry WHERE id = wanted OFFSET 0) AS e WHERE " + inLane})
	}
	if withHeads != nil {
		likely := fmt.Sprint("n = 1 AND octet_length(prompt) <= ", maxPrefetchedPrompt)
		questions = append(questions, db.Question{Dest: dest, Next: keep, SQL: "SELECT " + stateColumns + ", seq, version, CASE WHEN " + likely +
			" THEN prompt END, CASE WHEN " + likely + " THEN model END, i" + fromChanges(withHeads) +
			", LATERAL (SELECT " + entryColumns + ", row_number() OVER (ORDER BY seq) AS n FROM outbox_entry WHERE " + inLane + ") AS e" +
			" WHERE NOT EXISTS (SELECT FROM outbox_lease WHERE " + inLane + " OFFSET 0) ORDER BY seq"})
	}
	return questions
}

// fromChanges returns a FROM clause with the index, workspace, session and wanted id of changes.
func fromChanges(rows []string) string {
	return " FROM (VALUES " + strings.Join(rows, ", ") + ") AS v (i, w, s, wanted)"
}

// inLane selects the rows of a lane in fromChanges.
const inLane = "workspace = w AND session = s"

func factsQuestion(rows []string, ahead []prefetched) db.Question {
	var i int
	facts, dest := make(db.Row, hasDedupeColumn+1), []any{&i}
	for column := range facts {
		dest = append(dest, &facts[column])
	}
	sql := "SELECT i, " + leaseColumns + ", h.reason, h.since_ms, (SELECT count(*) FROM outbox_entry WHERE " + inLane + `),
  EXISTS (SELECT FROM outbox_dedupe WHERE ` + inLane + " AND client_message_id = wanted OFFSET 0)::int" + fromChanges(rows) + `
LEFT JOIN LATERAL (SELECT ` + leaseColumns + ` FROM outbox_lease AS l WHERE ` + inLane + ` OFFSET 0) AS l ON true
LEFT JOIN LATERAL (SELECT reason, since_ms FROM outbox_hold WHERE workspace = w OFFSET 0) AS h ON true`
	return db.Question{SQL: sql, Dest: dest, Next: func() {
		ahead[i].facts = append(db.Row{}, facts...)
		if leased := facts[0] != nil; leased {
			ahead[i].Heads = false
		}
	}}
}
