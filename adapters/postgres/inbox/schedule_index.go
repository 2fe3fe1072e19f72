package inbox

import (
	"math"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
)

// DueTotals implements [private.Schedule].
func (b bulkTx) DueTotals(by inbox.DueBy) ([]private.DueTotal, error) {
	if b.r.facts.noneDue(by) {
		return nil, nil
	}
	return db.Collect(b.r.tx, func(t *private.DueTotal) []any { return []any{&t.Queue, &t.Count, &t.Since} },
		"SELECT queue, count(*), min(at) FROM scheduled WHERE at <= $1 OR delayed AND made > $2 GROUP BY queue", by.AtMost, by.MadeAfter)
}

func (f *facts) noneScheduled() bool { return f.earliestDue == math.MaxInt64 }

// LastScheduled implements [private.Schedule].
func (b bulkTx) LastScheduled(queue, key string) (int64, error) {
	if b.r.facts.noneScheduled() {
		return 0, nil
	}
	const query = "SELECT number FROM scheduled WHERE queue = $1 AND key = $2 ORDER BY " + unversioned.NotOvertaken + " DESC, number DESC LIMIT 1"
	number, _, err := firstRow(db.Collect(b.r.tx, func(number *int64) []any { return []any{number} }, query, queue, key))
	return number, err
}

// ScheduledWithKey implements [private.Schedule].
func (b bulkTx) ScheduledWithKey(queue, key string) ([]int64, error) {
	if b.r.facts.noneScheduled() {
		return nil, nil
	}
	return db.Collect(b.r.tx, func(number *int64) []any { return []any{number} }, "SELECT number FROM scheduled WHERE queue = $1 AND key = $2", queue, key)
}

// Overtake implements [private.Schedule]. The lateral subquery looks up each key, however small the
// table was when the statement was planned.
func (b bulkTx) Overtake(queue string, selected []private.Earlier) error {
	if b.r.facts.noneScheduled() {
		return nil
	}
	b.r.facts.wantsIndexes = true
	keys, below, except := make([]string, len(selected)), make([]int64, len(selected)), make([]int64, len(selected))
	for i, earlier := range selected {
		keys[i], below[i], except[i] = earlier.Key, earlier.Below, earlier.Except
	}
	return b.r.tx.Later(`
UPDATE scheduled SET delayed = true, made = $5 WHERE to_regclass('`+unversioned.KeyIndex+`') IS NOT NULL AND ctid = ANY(ARRAY(
  SELECT s.ctid FROM unnest($2::text[], $3::bigint[], $4::bigint[]) AS e (key, below, other), LATERAL (
    SELECT ctid FROM scheduled WHERE queue = $1 AND key = e.key AND `+unversioned.NotOvertaken+` = true
      AND (number < e.below AND number <> e.other) IS TRUE OFFSET 0) AS s))`,
		queue, keys, below, except, private.OvertakenMadeAt)
}
