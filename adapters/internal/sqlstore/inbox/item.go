package inbox

import (
	"math"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// expiresSQL returns the SQL expression for the expiry time of the item with the alias i.
func (r Reader) expiresSQL() string {
	if !r.tx.Has(schema.Times) {
		return "0"
	}
	return "COALESCE((SELECT until_ms / 1000 FROM expiry WHERE item_id = i.id), 0)"
}

// Item implements [storage.ItemReader].
func (r Reader) Item(id int64) (item inbox.Item, ok bool, err error) {
	ok, err = r.tx.Get(&item, `
SELECT i.id, q.name AS queue, i.key, i.payload, i.created_ms / 1000 AS createdat, `+r.expiresSQL()+` AS expiresat
FROM item AS i JOIN queue AS q ON q.id = i.queue_id WHERE i.id = +?`, id)
	return item, ok, err
}

// Scan implements [storage.ItemReader]. It reads row by row, because one payload may be
// large.
func (r Reader) Scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	if scan.Through == 0 {
		scan.Through = math.MaxInt64
	}

	item := inbox.Item{Queue: scan.Queue}
	dest := []any{&item.ID, &item.CreatedAt, &item.ExpiresAt}
	var b strings.Builder
	b.WriteString("SELECT i.id, i.created_ms / 1000, " + r.expiresSQL())
	if !scan.HeadsOnly {
		b.WriteString(", i.key, i.payload")
		dest = append(dest, &item.Key, (*payloadColumn)(&item.Payload))
	}

	b.WriteString(" FROM item AS i")
	if scan.Key != nil { // without the hint, SQLite reads every item in the range
		b.WriteString(" INDEXED BY item_key")
	}

	b.WriteString(" WHERE queue_id = (SELECT id FROM queue WHERE name = ?) AND id > ? AND id <= ?")
	args := []any{scan.Queue, scan.After, scan.Through}
	if scan.Key != nil {
		b.WriteString(" AND key = +?")
		args = append(args, *scan.Key)
	}

	b.WriteString(" ORDER BY id")
	if scan.Descending {
		b.WriteString(" DESC")
	}
	b.WriteString(" LIMIT ? + 0")
	return r.tx.Scan(b.String(), append(args, sqlLimit(scan.Limit)), dest, func() (bool, error) { return yield(item) })
}

// Older implements [storage.ItemReader].
func (r Reader) Older(queue string, before int64, limit int) (ids []int64, err error) {
	err = r.tx.Select(&ids, `
SELECT id FROM (
  SELECT id FROM item
  WHERE queue_id = (SELECT id FROM queue WHERE name = ?) AND created_ms < ?
  ORDER BY created_ms, id LIMIT ? + 0
) ORDER BY id`, queue, toMS(before), sqlLimit(limit))
	return ids, err
}

// NextAfter implements [storage.ItemReader].
func (r Reader) NextAfter(queue string, id int64) (next int64, err error) {
	_, err = r.tx.Get(&next, `
SELECT id FROM item
WHERE queue_id = (SELECT id FROM queue WHERE name = ?) AND id > ? ORDER BY id LIMIT 1`, queue, id)
	return next, err
}

// FirstSince implements [storage.ItemReader]. Without INDEXED BY and the "+" before id, SQLite
// might read every item from the oldest on.
func (r Reader) FirstSince(queue string, since int64) (id int64, err error) {
	_, err = r.tx.Get(&id, `
SELECT COALESCE(MIN(+id), 0) FROM item INDEXED BY item_created
WHERE queue_id = (SELECT id FROM queue WHERE name = ?) AND created_ms >= ?`, queue, toMS(since))
	return id, err
}

// Expired implements [storage.ItemReader].
func (r Reader) Expired(queue string, at int64, limit int) (items []int64, err error) {
	if !r.tx.Has(schema.Times) {
		return nil, nil
	}
	err = r.tx.Select(&items, `
SELECT item_id FROM (
  SELECT item_id FROM expiry
  WHERE queue_id = (SELECT id FROM queue WHERE name = ?) AND until_ms <= ? ORDER BY until_ms, item_id LIMIT ? + 0
) ORDER BY item_id`, queue, toMS(at), sqlLimit(limit))
	return items, err
}

// Expiries implements [storage.ItemReader].
func (r Reader) Expiries(items []int64) (map[int64]int64, error) {
	if !r.tx.Has(schema.Times) || len(items) == 0 {
		return nil, nil
	}
	var rows []struct{ Item, Until int64 }
	err := r.tx.Select(&rows, `
SELECT item_id AS item, until_ms / 1000 AS until FROM expiry WHERE item_id IN (SELECT value FROM json_each(?))`, jsonArray(items))
	found := map[int64]int64{}
	for _, row := range rows {
		found[row.Item] = row.Until
	}
	return found, err
}
