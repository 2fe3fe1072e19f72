package outbox

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Hold implements [storage.OutboxWorkspaces].
func (s Store) Hold(ctx context.Context, workspace string, hold outbox.Hold) error {
	return s.changeOrCreate(ctx, func(t sqltx.Tx) error {
		_, err := t.Exec("INSERT OR REPLACE INTO outbox_hold (workspace, since_ms, reason) VALUES (?, ?, ?)",
			workspace, toMS(hold.Since), hold.Reason)
		return err
	})
}

// Release implements [storage.OutboxWorkspaces].
func (s Store) Release(ctx context.Context, workspace string) error {
	return s.changeIfExists(ctx, func(t sqltx.Tx) error {
		_, err := t.Exec("DELETE FROM outbox_hold WHERE workspace = ?", workspace)
		return err
	})
}

// Clean implements [storage.OutboxWorkspaces].
func (s Store) Clean(ctx context.Context, workspace string, now time.Time) (rows int, err error) {
	err = s.changeIfExists(ctx, func(t sqltx.Tx) error {
		for _, table := range []string{"outbox_entry", "outbox_dedupe", "outbox_delivered", "outbox_hold"} {
			n, err := t.Exec("DELETE FROM "+table+" WHERE workspace = ?", workspace)
			if err != nil {
				return err
			}
			rows += int(n)
		}
		n, err := t.Exec("DELETE FROM outbox_lane WHERE workspace = +? AND until_ms <= ?", workspace, toMS(now))
		rows += int(n)
		return err
	})
	return rows, err
}

// ClaimHook implements [storage.OutboxUpkeep].
func (s Store) ClaimHook(
	ctx context.Context, seen storage.DeliveredRecord, owner string, until time.Time,
) (record storage.DeliveredRecord, ok bool, err error) {
	err = s.changeIfExists(ctx, func(t sqltx.Tx) error {
		n, err := t.Exec(`
UPDATE outbox_delivered SET hook_owner = ?, hook_until_ms = ?, hook_runs = hook_runs + (hook_owner <> ?)
WHERE id = +? AND +hook_done = 0 AND (+hook_owner = +? OR +hook_owner = +? AND +hook_until_ms = +?)`,
			owner, toMS(until), owner, seen.Entry.ID, owner, seen.HookOwner, toMS(seen.HookUntil))
		if err != nil || n == 0 {
			return err
		}
		var row deliveredRow
		if ok, err = t.Get(&row, "SELECT "+deliveredColumns+" FROM outbox_delivered WHERE id = ?", seen.Entry.ID); ok {
			record = row.record()
		}
		return err
	})
	return record, ok && err == nil, err
}

// SettleHook implements [storage.OutboxUpkeep].
func (s Store) SettleHook(ctx context.Context, entryID, owner string, done bool, again time.Time, failure string) error {
	set := "hook_until_ms = ?, hook_error = ?"
	if done {
		set += ", hook_done = 1, model = '', text = ''"
		again, failure = time.Time{}, ""
	}
	return s.changeIfExists(ctx, func(t sqltx.Tx) error {
		_, err := t.Exec("UPDATE outbox_delivered SET hook_owner = '', "+set+" WHERE id = +? AND +hook_done = 0 AND +hook_owner = +?",
			toMS(again), failure, entryID, owner)
		return err
	})
}

// expiredRow identifies a row that Forget may delete. It is a dedupe record, or a delivered record
// if Lane is zero.
type expiredRow struct {
	outbox.Lane
	At int64
	ID string
}

func (o expiredRow) compare(other expiredRow) int {
	return cmp.Or(cmp.Compare(o.At, other.At), cmp.Compare(o.Workspace, other.Workspace),
		cmp.Compare(o.Session, other.Session), cmp.Compare(o.ID, other.ID))
}

const (
	selectOldDelivered = "SELECT delivered_ms AS at, id" + oldDelivered + " ORDER BY delivered_ms, id LIMIT ? + 0"
	selectOldDedupe    = "SELECT ended_ms AS at, workspace, session, client_message_id AS id" + oldDedupe + `
ORDER BY ended_ms, workspace, session, client_message_id LIMIT ? + 0`
)

// Forget implements [storage.OutboxUpkeep].
func (s Store) Forget(ctx context.Context, before time.Time, limit int) (forgotten int, err error) {
	err = s.changeIfExists(ctx, func(t sqltx.Tx) error {
		rows, err := oldestExpired(t, ceilMS(before), max(limit, 0))
		if err != nil {
			return err
		}

		for _, o := range rows {
			query, args := "DELETE FROM outbox_delivered WHERE id = ?", []any{o.ID}
			if o.Lane != (outbox.Lane{}) {
				query = "DELETE FROM outbox_dedupe WHERE workspace = +? AND session = +? AND client_message_id = +?"
				args = []any{o.Workspace, o.Session, o.ID}
			}
			if _, err := t.Exec(query, args...); err != nil {
				return err
			}
		}
		forgotten = len(rows)
		return nil
	})
	return forgotten, err
}

// oldestExpired returns up to limit of the oldest rows that Forget may delete, from both tables.
func oldestExpired(t sqltx.Tx, before int64, limit int) ([]expiredRow, error) {
	var rows []expiredRow
	for _, query := range []string{selectOldDelivered, selectOldDedupe} {
		var found []expiredRow
		if err := t.Select(&found, query, before, limit); err != nil {
			return nil, err
		}
		rows = append(rows, found...)
	}
	slices.SortFunc(rows, expiredRow.compare)
	return rows[:min(limit, len(rows))], nil
}

// Count implements [storage.OutboxUpkeep]. If marks is not empty, Count also creates the indexes
// that workers need, because only workers pass marks.
func (s Store) Count(ctx context.Context, add, marks map[string]int64) error {
	change := s.changeIfExists
	if len(add)+len(marks) > 0 {
		change = s.changeOrCreate
	}

	return change(ctx, func(t sqltx.Tx) error {
		if len(marks) > 0 {
			if err := createWorkerIndexes(t); err != nil {
				return err
			}
		}

		for _, name := range slices.Sorted(maps.Keys(add)) {
			_, err := t.Exec(`
INSERT INTO outbox_figure (name, value) VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET value = value + excluded.value`,
				name, add[name])
			if err != nil {
				return err
			}
		}
		for _, name := range slices.Sorted(maps.Keys(marks)) {
			if _, err := t.Exec("INSERT OR REPLACE INTO outbox_figure (name, value) VALUES (?, ?)", name, marks[name]); err != nil {
				return err
			}
		}
		return nil
	})
}
