package unversioned

import "github.com/tundish-go/tundish/domain/inbox"

// extendedAt returns a query for the At that inbox.Dedupe.ExtendedFor gives the dedupe record d. It has no row unless
// d names a scheduled message that exists. IS TRUE keeps the planner from using an index on the queue.
func extendedAt() string {
	return "SELECT s.at - " + literal(inbox.DedupeLead) + ` AS at FROM scheduled AS s
        WHERE d.scheduled <> 0 AND s.number = d.scheduled AND (s.queue = d.queue AND s.dedupe = d.id) IS TRUE LIMIT 1`
}

// ForgetDedupes returns the statement for storage.DedupeWriter.ForgetDedupes. Both arguments are SQL. Few records are
// extended, so it deletes all of them, and puts those back.
func ForgetDedupes(before, limit string) string {
	return `WITH d AS (DELETE FROM dedupe WHERE ctid = ANY(ARRAY(SELECT ctid FROM dedupe WHERE at < ` + before + `
      ORDER BY at LIMIT ` + limit + `)) RETURNING queue, id, item, scheduled)
    INSERT INTO dedupe (queue, id, item, scheduled, at) SELECT d.*, extended.at
    FROM d, LATERAL (` + extendedAt() + `) AS extended WHERE d.scheduled <> 0 AND extended.at >= ` + before
}
