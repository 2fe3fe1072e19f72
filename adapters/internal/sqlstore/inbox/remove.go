package inbox

import (
	"slices"
	"strconv"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
)

// Remove implements [storage.ItemWriter].
func (w Writer) Remove(queue string, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	var existing []int64
	err := w.tx.Select(&existing, `
SELECT id FROM item
WHERE id IN (SELECT value FROM json_each(?)) AND queue_id = (SELECT id FROM queue WHERE name = ?)`,
		jsonArray(ids), queue)
	if err != nil || len(existing) == 0 {
		return err
	}

	idList := jsonArray(existing)
	tables := []string{"ack", "lease", "shown"}
	if w.tx.Has(schema.Times) {
		tables = append(tables, "note", "expiry")
	}
	if w.tx.Has(schema.Failures) {
		tables = append(tables, "tundish_failure")
	}
	for _, table := range tables {
		// The table usually has no rows for these items, and a query is cheaper than a DELETE.
		some, err := w.hasRowsInRange(table, existing)
		if err == nil && some {
			_, err = w.tx.Exec("DELETE FROM "+table+" WHERE item_id IN (SELECT value FROM json_each(?))", idList)
		}
		if err != nil {
			return err
		}
	}

	if _, err := w.tx.Exec("DELETE FROM item WHERE id IN (SELECT value FROM json_each(?))", idList); err != nil {
		return err
	}
	_, err = w.tx.Exec(`
UPDATE queue SET kept = kept - ?,
  newest_id = (SELECT COALESCE(MAX(i.id), 0) FROM item AS i WHERE i.queue_id = queue.id)
WHERE name = ?`, len(existing), queue)
	return err
}

// hasRowsInRange reports whether a table has a row for any item between the lowest and the highest
// of the ids in items.
func (r Reader) hasRowsInRange(table string, items []int64) (some bool, err error) {
	if len(items) == 0 {
		return false, nil
	}
	return r.tx.Get(new(int64), "SELECT 1 FROM "+table+" WHERE item_id BETWEEN ? AND ? LIMIT 1", slices.Min(items), slices.Max(items))
}

// jsonArray encodes ids for json_each, so that one prepared statement serves any number of ids.
func jsonArray(ids []int64) string {
	b := make([]byte, 0, 8*len(ids)+2)
	b = append(b, '[')
	for i, id := range ids {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(b, id, 10)
	}
	return string(append(b, ']'))
}
