package inbox

import (
	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

var _ storage.BulkReader = Reader{}

// Heads implements [storage.BulkReader].
func (r Reader) Heads(items []int64) ([]inbox.Item, error) {
	return db.Collect(r.t, itemDest,
		"SELECT id, queue, created, COALESCE(expires, 0), NULL::text, NULL::bytea FROM item WHERE id = ANY($1) ORDER BY id", items)
}

// DedupesOf implements [storage.BulkReader]. With ANY and old statistics, the server may read all
// records of the queue.
func (r Reader) DedupesOf(queue string, ids []string) ([]inbox.Dedupe, error) {
	return db.Collect(r.t, dedupeDest, `
SELECT DISTINCT d.* FROM unnest($2::text[]) AS wanted, LATERAL (`+dedupeQuery+`WHERE queue = $1 AND id = wanted LIMIT 1) AS d ORDER BY d.id`, queue, ids)
}
