package inbox

import (
	"math"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// notOvertaken is a column of the index scheduled_key. It tests for [storage.OvertakenMadeAt], so that a publish passes
// over the messages that are marked already.
const notOvertaken = "(made <> 1)"

// DueTotals implements [storage.ScheduleReader].
func (r Reader) DueTotals(by inbox.DueBy) ([]storage.DueTotal, error) {
	if r.facts.noneDue(by) {
		return nil, nil
	}
	return db.Collect(r.tx, func(t *storage.DueTotal) []any { return []any{&t.Queue, &t.Count, &t.Since} },
		"SELECT queue, count(*), min(at) FROM scheduled WHERE at <= $1 OR delayed AND made > $2 GROUP BY queue", by.AtMost, by.MadeAfter)
}

func (f *facts) noneScheduled() bool { return f.earliestDue == math.MaxInt64 }

// LastScheduled implements [storage.ScheduleReader].
func (r Reader) LastScheduled(queue, key string) (int64, error) {
	if r.facts.noneScheduled() {
		return 0, nil
	}
	const query = "SELECT number FROM scheduled WHERE queue = $1 AND key = $2 ORDER BY " + notOvertaken + " DESC, number DESC LIMIT 1"
	number, _, err := firstRow(db.Collect(r.tx, func(number *int64) []any { return []any{number} }, query, queue, key))
	return number, err
}

// ScheduledWithKey implements [storage.ScheduleReader].
func (r Reader) ScheduledWithKey(queue, key string) ([]int64, error) {
	if r.facts.noneScheduled() {
		return nil, nil
	}
	return db.Collect(r.tx, func(number *int64) []any { return []any{number} }, "SELECT number FROM scheduled WHERE queue = $1 AND key = $2", queue, key)
}

// Overtake implements [storage.ScheduleReader]. The lateral subquery looks up each key, however small the
// table was when the statement was planned.
func (r Reader) Overtake(queue string, selected []storage.Earlier) error {
	if r.facts.noneScheduled() {
		return nil
	}
	keys, below, except := make([]string, len(selected)), make([]int64, len(selected)), make([]int64, len(selected))
	for i, earlier := range selected {
		keys[i], below[i], except[i] = earlier.Key, earlier.Below, earlier.Except
	}
	return r.tx.Later(`
UPDATE scheduled SET delayed = true, made = $5 WHERE ctid = ANY(ARRAY(
  SELECT s.ctid FROM unnest($2::text[], $3::bigint[], $4::bigint[]) AS e (key, below, other), LATERAL (
    SELECT ctid FROM scheduled WHERE queue = $1 AND key = e.key AND `+notOvertaken+` = true
      AND (number < e.below AND number <> e.other) IS TRUE OFFSET 0) AS s))`,
		queue, keys, below, except, storage.OvertakenMadeAt)
}
