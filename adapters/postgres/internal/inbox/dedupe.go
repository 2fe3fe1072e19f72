package inbox

import (
	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

const dedupeQuery = "SELECT queue, id, item, scheduled, at FROM dedupe "

func dedupeDest(d *inbox.Dedupe) []any { return []any{&d.Queue, &d.ID, &d.Item, &d.Scheduled, &d.At} }

// Dedupe implements [storage.DedupeReader].
func (r Reader) Dedupe(queue, id string) (inbox.Dedupe, bool, error) {
	return firstRow(db.Collect(r.tx, dedupeDest, dedupeQuery+"WHERE queue = $1 AND id = $2", queue, id))
}

func (w Writer) putDedupe(d inbox.Dedupe) error {
	return w.tx.Later(`
INSERT INTO dedupe (queue, id, item, scheduled, at) VALUES ($1, $2, $3, $4, $5)
ON CONFLICT (queue, id) DO UPDATE SET item = excluded.item, scheduled = excluded.scheduled, at = excluded.at`,
		d.Queue, d.ID, d.Item, d.Scheduled, d.At)
}

// ForgetDedupes implements [storage.DedupeWriter]. Few records are extended, so it deletes all outdated ones, and puts
// those back. The subquery repeats [inbox.Dedupe.ExtendedFor], and its IS TRUE keeps the planner from using an index on
// the queue. The SQL function tundish_publish has the same statement.
func (w Writer) ForgetDedupes(before int64, limit int) error {
	return w.tx.Later(`
WITH d AS (
  DELETE FROM dedupe WHERE ctid = ANY(ARRAY(SELECT ctid FROM dedupe WHERE at < $1 ORDER BY at LIMIT $2))
  RETURNING queue, id, item, scheduled)
INSERT INTO dedupe (queue, id, item, scheduled, at)
SELECT d.*, extended.at FROM d, LATERAL (
  SELECT s.at - $3::bigint - CASE WHEN s.delayed AND `+notOvertaken+` THEN $4::bigint ELSE 0 END AS at FROM scheduled AS s
  WHERE d.scheduled <> 0 AND s.number = d.scheduled AND (s.queue = d.queue AND s.dedupe = d.id) IS TRUE LIMIT 1) AS extended
WHERE d.scheduled <> 0 AND extended.at >= $1`, before, limit, int64(inbox.DedupeTTL), int64(inbox.DedupeMargin))
}
