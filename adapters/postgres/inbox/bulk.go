package inbox

import (
	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

var (
	_ storage.BulkReader = Reader{}
	_ storage.BulkWriter = Writer{}
)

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

// Upcoming implements [storage.BulkReader]. It looks leases up by item: a scan would also pass
// those that acks have deleted since the last vacuum.
func (r Reader) Upcoming(subscription, subscriber string, n int, leased []int64) (storage.Upcoming, error) {
	u := storage.Upcoming{Claimed: map[int64]bool{}}
	var bound boundRow
	var head inbox.Item
	var claimed bool
	var lease inbox.Lease
	err := r.t.Ask(db.Question{
		SQL: "SELECT * FROM bindings($1, $2)", Args: []any{subscription, subscriber},
		Dest: bound.dest(), Next: func() { u.Bound = bound.read() },
	}, db.Question{
		SQL: `
SELECT id, queue, created, COALESCE(expires, 0),
  $1 = ANY(ARRAY(SELECT subscription FROM ack WHERE item = i.id) || ARRAY(SELECT subscription FROM lease WHERE item = i.id))
FROM item AS i WHERE queue = (SELECT queue FROM subscription WHERE name = $1) AND id > (SELECT scan FROM subscription WHERE name = $1)
ORDER BY id` + hiddenLimit("$2"), Args: []any{subscription, n},
		Dest: []any{&head.ID, &head.Queue, &head.CreatedAt, &head.ExpiresAt, &claimed}, Next: func() {
			if u.Heads = append(u.Heads, head); claimed {
				u.Claimed[head.ID] = true
			}
		},
	}, db.Question{
		SQL: leasesOn, Args: []any{leased},
		Dest: leaseDest(&lease), Next: func() { u.Leases = append(u.Leases, lease) },
	})
	return u, err
}

// PutLeases implements [storage.BulkWriter].
func (w Writer) PutLeases(leases []inbox.Lease) error {
	w.f.wantsLeaseIndexes = true
	return w.t.Later(`
INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
SELECT * FROM unnest($1::text[], $2::bigint[], $3::text[], $4::bigint[], $5::bigint[], $6::bigint[], $7::boolean[])
ON CONFLICT (subscription, item) DO UPDATE SET owner = excluded.owner,
  granted = excluded.granted, until = excluded.until, attempts = excluded.attempts, parked = excluded.parked`, columns(leases, leaseDest)...)
}

// PutAcks implements [storage.BulkWriter]. IS TRUE keeps the server from planning a join, which
// might scan the subscription. For the order, see [leasesOn].
func (w Writer) PutAcks(acks []inbox.Ack) error {
	return w.t.Later(`
WITH l AS (DELETE FROM lease WHERE ctid = ANY(ARRAY(
    SELECT ctid FROM lease WHERE item = ANY($2::bigint[]) AND ((subscription, item) IN (SELECT * FROM unnest($1::text[], $2))) IS TRUE ORDER BY item))),
  s AS (DELETE FROM shown WHERE item = ANY($2) AND ((subscription, item) IN (SELECT * FROM unnest($1, $2))) IS TRUE)
INSERT INTO ack (subscription, item, owner, at, note) SELECT * FROM unnest($1, $2, $3::text[], $4::bigint[], $5::text[])`, columns(acks, ackDest)...)
}

// PutDedupes implements [storage.BulkWriter].
func (w Writer) PutDedupes(records []inbox.Dedupe) error {
	return w.t.Later(`
INSERT INTO dedupe (queue, id, item, scheduled, at) SELECT * FROM unnest($1::text[], $2::text[], $3::bigint[], $4::bigint[], $5::bigint[])
ON CONFLICT (queue, id) DO UPDATE SET item = excluded.item, scheduled = excluded.scheduled, at = excluded.at`, columns(records, dedupeDest)...)
}

// columns turns rows into one slice for each of their fields.
func columns[T any](rows []T, fields func(*T) []any) []any {
	all := make([]any, len(fields(new(T))))
	for i := range rows {
		for j, field := range fields(&rows[i]) {
			switch value := field.(type) {
			case *string:
				all[j] = appendTo(all[j], *value)
			case *int64:
				all[j] = appendTo(all[j], *value)
			case *bool:
				all[j] = appendTo(all[j], *value)
			}
		}
	}
	return all
}

func appendTo[T any](column any, value T) []T {
	values, _ := column.([]T)
	return append(values, value)
}
