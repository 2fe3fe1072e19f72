package outbox

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/ports/storage"
)

// Renew implements [storage.OutboxUpkeep].
func (s Store) Renew(ctx context.Context, lease storage.LaneLease, until time.Time) (kept bool, err error) {
	err = s.withLane(storage.WithUrgency(ctx, time.Now()), lease.Lane, skipWithoutSchema, func(w *laneWriter) error {
		kept = w.lease != nil && w.lease.Token == lease.Token
		if !kept {
			return nil
		}
		renewed := *w.lease
		renewed.Until, renewed.Renewals = until, renewed.Renewals+1
		return w.PutLease(renewed)
	})
	return kept && err == nil, err
}

// update runs fn in a write transaction without advisory locks. Its statements lock only the rows
// that they change. For skipIfNoSchema, see withLane.
func (s Store) update(ctx context.Context, skipIfNoSchema bool, fn func(*db.Tx) error) error {
	return s.db.Update(ctx, db.Purpose{Op: "write to", Writes: true, Keeps: skipIfNoSchema}, fn)
}

// ClaimHook implements [storage.OutboxUpkeep].
func (s Store) ClaimHook(
	ctx context.Context, seen storage.DeliveredRecord, owner string, until time.Time,
) (record storage.DeliveredRecord, ok bool, err error) {
	var row deliveredRow
	err = s.update(storage.WithUrgency(ctx, time.Now()), skipWithoutSchema, func(t *db.Tx) (err error) {
		ok, err = t.Returning(deliveredDest(&row), `
UPDATE outbox_delivered SET hook_owner = $2, hook_until_ms = $3, hook_runs = hook_runs + (hook_owner <> $2)::int
WHERE id = $1 AND NOT hook_done AND (hook_owner = $2 OR hook_owner = $4 AND hook_until_ms = $5)
RETURNING `+deliveredColumns, seen.Entry.ID, owner, toMS(until), seen.HookOwner, toMS(seen.HookUntil))
		return err
	})
	if err != nil || !ok {
		return storage.DeliveredRecord{}, false, err
	}
	return row.record(), true, nil
}

// SettleHook implements [storage.OutboxUpkeep].
func (s Store) SettleHook(ctx context.Context, entryID, owner string, done bool, again time.Time, failure string) error {
	query, args := settleHookSQL(entryID, owner, done, again, failure)
	return s.update(ctx, skipWithoutSchema, func(t *db.Tx) error { return t.Later(query, args...) })
}

func settleHookSQL(entryID, owner string, done bool, again time.Time, failure string) (query string, args []any) {
	set := "hook_until_ms = $3, hook_error = $4"
	if done {
		set += ", hook_done = true, prompt = '', model = NULL"
		again, failure = time.Time{}, ""
	}
	query = "UPDATE outbox_delivered SET hook_owner = '', " + set + " WHERE id = $1 AND NOT hook_done AND hook_owner = $2"
	return query, []any{entryID, owner, toMS(again), failure}
}

// These clauses select the rows that Forget may delete.
const (
	oldDelivered = "FROM outbox_delivered WHERE hook_done AND delivered_ms < $1"
	oldDedupe    = "FROM outbox_dedupe WHERE final <> '' AND ended_ms < $1"
)

// ceilMS returns t in Unix milliseconds, rounded up.
func ceilMS(t time.Time) int64 { return toMS(t.Add(time.Millisecond - 1)) }

// Forgettable implements [storage.OutboxReader].
func (r reader) Forgettable(before time.Time) (some bool, err error) {
	_, err = r.tx.Row([]any{&some}, "SELECT EXISTS (SELECT "+oldDelivered+") OR EXISTS (SELECT "+oldDedupe+")", ceilMS(before))
	return some, err
}

// Forget implements [storage.OutboxUpkeep]. It skips rows that other transactions have locked, so
// it never waits, and never deletes a record that has just been renewed. It deletes rows by their
// addresses, because the server may plan a join by their keys as a scan of the whole table.
func (s Store) Forget(ctx context.Context, before time.Time, limit int) (forgotten int, err error) {
	err = s.update(ctx, skipWithoutSchema, func(t *db.Tx) error {
		_, err := t.Returning([]any{&forgotten}, `
WITH old AS (
  SELECT * FROM (SELECT delivered_ms AS at, '' AS workspace, '' AS session, id, ctid AS address `+oldDelivered+` ORDER BY delivered_ms, id LIMIT $2 FOR UPDATE SKIP LOCKED) AS r
  UNION ALL
  SELECT * FROM (SELECT ended_ms, workspace, session, client_message_id, ctid `+oldDedupe+` ORDER BY ended_ms LIMIT $2 FOR UPDATE SKIP LOCKED) AS d
  ORDER BY 1, 2, 3, 4 LIMIT $2),
r AS (DELETE FROM outbox_delivered WHERE ctid = ANY(ARRAY(SELECT address FROM old WHERE workspace = '')) RETURNING 1),
d AS (DELETE FROM outbox_dedupe WHERE ctid = ANY(ARRAY(SELECT address FROM old WHERE workspace <> '')) RETURNING 1)
SELECT count(*) FROM (TABLE r UNION ALL TABLE d) AS gone`, ceilMS(before), max(limit, 0))
		return err
	})
	return forgotten, err
}

// Count implements [storage.OutboxUpkeep]. It updates the rows in sorted order, so that concurrent
// calls cannot deadlock.
func (s Store) Count(ctx context.Context, add, marks map[string]int64) error {
	return s.update(ctx, len(add)+len(marks) == 0, func(t *db.Tx) error {
		for _, change := range []struct {
			values map[string]int64
			set    string
		}{{add, "f.value + excluded.value"}, {marks, "excluded.value"}} {
			for _, name := range slices.Sorted(maps.Keys(change.values)) {
				err := t.Later("INSERT INTO outbox_figure AS f (name, value) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = "+change.set,
					name, change.values[name])
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
}
