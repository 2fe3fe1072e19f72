package inbox

import (
	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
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

// ForgetDedupes implements [storage.DedupeWriter].
func (w Writer) ForgetDedupes(before int64, limit int) error {
	return w.tx.Later(unversioned.ForgetDedupes("$1", "$2"), before, limit)
}
