package outbox

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// Renew implements [storage.OutboxUpkeep].
func (s Store) Renew(ctx context.Context, lease storage.LaneLease, until time.Time) (kept bool, err error) {
	err = s.db.Update(ctx, func(state *State) error {
		current, ok := state.leases.Get(lease.Lane)
		kept = ok && current.Token == lease.Token
		if !kept {
			return nil
		}
		current.Until = storedTime(until)
		current.Renewals++
		state.leases.Put(lease.Lane, current)
		return nil
	})
	return kept && err == nil, err
}

// ClaimHook implements [storage.OutboxUpkeep].
func (s Store) ClaimHook(
	ctx context.Context, seen storage.DeliveredRecord, owner string, until time.Time,
) (record storage.DeliveredRecord, ok bool, err error) {
	err = s.db.Update(ctx, func(state *State) error {
		record, ok = state.delivered.Get(seen.Entry.ID)
		unchanged := record.HookOwner == seen.HookOwner && record.HookUntil.Equal(storedTime(seen.HookUntil))
		claimable := record.HookOwner == owner || unchanged
		if !ok || record.HookDone || !claimable {
			ok = false
			return nil
		}

		if record.HookOwner != owner {
			record.HookRuns++
		}
		record.HookOwner, record.HookUntil = owner, storedTime(until)
		state.delivered.Put(seen.Entry.ID, record)
		return nil
	})

	if err != nil || !ok {
		return storage.DeliveredRecord{}, false, err
	}
	return storedRecord(record), true, nil
}

// SettleHook implements [storage.OutboxUpkeep].
func (s Store) SettleHook(ctx context.Context, entryID, owner string, done bool, again time.Time, failure string) error {
	return s.db.Update(ctx, func(state *State) error {
		record, ok := state.delivered.Get(entryID)
		if !ok || record.HookDone || record.HookOwner != owner {
			return nil
		}
		record.HookDone, record.HookOwner, record.HookUntil = done, "", time.Time{}
		record.HookError = ""
		if !done {
			record.HookUntil, record.HookError = storedTime(again), failure
		}
		state.delivered.Put(entryID, storedRecord(record))
		return nil
	})
}

// Forget implements [storage.OutboxUpkeep]. It deletes the oldest records of both kinds
// first.
func (s Store) Forget(ctx context.Context, before time.Time, limit int) (forgotten int, err error) {
	type expiredRow struct {
		at  time.Time
		id  string // the entry's id
		key any    // the row's key in its table
	}

	err = s.db.Update(ctx, func(state *State) error {
		var rows []expiredRow
		for id, record := range state.delivered.Rows {
			if recordExpired(record, before) {
				rows = append(rows, expiredRow{record.At, id, id})
			}
		}
		for m, record := range state.dedupes.Rows {
			if dedupeExpired(record, before) {
				rows = append(rows, expiredRow{record.EndedAt, record.EntryID, m})
			}
		}

		slices.SortFunc(rows, func(a, b expiredRow) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.id, b.id)) })
		rows = rows[:min(max(limit, 0), len(rows))]
		gone := map[any]bool{}
		for _, r := range rows {
			gone[r.key] = true
		}

		state.delivered.Remove(func(id string) bool { return gone[id] })
		state.dedupes.Remove(func(m dedupeKey) bool { return gone[m] })
		forgotten = len(rows)
		return nil
	})
	if err != nil {
		return 0, err
	}
	return forgotten, nil
}

// Count implements [storage.OutboxUpkeep].
func (s Store) Count(ctx context.Context, add, marks map[string]int64) error {
	return s.db.Update(ctx, func(state *State) error {
		for figure, n := range add {
			state.figures.Put(figure, state.figures.Rows[figure]+n)
		}
		for figure, n := range marks {
			state.figures.Put(figure, n)
		}
		return nil
	})
}
