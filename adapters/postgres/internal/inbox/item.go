package inbox

import (
	"fmt"
	"math"
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const itemColumns = "id, queue, created, COALESCE(expires, 0) AS expires, key, payload"

func itemDest(i *inbox.Item) []any {
	return []any{&i.ID, &i.Queue, &i.CreatedAt, &i.ExpiresAt, &i.Key, &i.Payload}
}

// Item implements [storage.ItemReader].
func (r Reader) Item(id int64) (inbox.Item, bool, error) {
	return firstRow(db.Collect(r.tx, itemDest, "SELECT "+itemColumns+" FROM item WHERE id = $1", id))
}

// Items are read in pages. A page ends at a number of rows, or once its payloads reach pageBytes.
const (
	firstPageRows = 32
	largePageRows = 512
	headsPageRows = 4096
	pageBytes     = 1 << 20
)

// limitPageBytes returns a query that cuts off the result of the query rows after the row at which
// the payloads reach pageBytes in total. rows has its own ORDER BY and LIMIT, and order is the sort
// order of the result. The result has one extra column at the end, which callers discard.
func limitPageBytes(rows, order string) string {
	return fmt.Sprintf(`
SELECT * FROM (SELECT *, sum(octet_length(payload)) OVER (ORDER BY %s) - octet_length(payload) AS before FROM (%s) AS r) AS p
WHERE before < %d ORDER BY %[1]s`, order, rows, pageBytes)
}

// Scan implements [storage.ItemReader]. It reads page by page, because a connection runs one query
// at a time, and yield may run queries too.
func (r Reader) Scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	if scan.Through == 0 {
		scan.Through = math.MaxInt64
	}
	if ended, err := r.scanPrefetched(&scan, yield); ended || err != nil {
		return err
	}

	size, left := firstPageRows, scan.Limit
	if scan.HeadsOnly {
		size = headsPageRows
	}
	for {
		if q, known := r.facts.queue(scan.Queue); known && q.newest <= scan.After {
			return nil
		}
		if scan.Limit > 0 {
			size = min(size, left)
		}
		page, lastPage, err := r.readPage(scan, size)
		if err != nil {
			return err
		}
		for _, item := range page {
			if more, err := yield(item); err != nil || !more {
				return err
			}
		}

		left -= len(page)
		limitReached := scan.Limit > 0 && left == 0
		if len(page) == 0 || lastPage || limitReached {
			return nil
		}

		last := page[len(page)-1].ID
		if scan.Descending {
			scan.Through = last - 1
		} else {
			scan.After = last
		}
		size = min(4*size, max(size, largePageRows)) // grow up to largePageRows, but never shrink
	}
}

// readPage returns up to size items from the start of scan. lastPage is true if no more items
// follow.
func (r Reader) readPage(scan storage.Scan, size int) (items []inbox.Item, lastPage bool, err error) {
	columns, order := itemColumns, "queue, id"
	if scan.Descending {
		order = "queue DESC, id DESC"
	}
	if scan.HeadsOnly {
		columns = "id, queue, created, COALESCE(expires, 0), NULL::text, NULL::bytea"
	}

	query := "SELECT " + columns + " FROM item WHERE queue = ANY(ARRAY[$1::text]) AND id > $2 AND id <= $3"
	args := []any{scan.Queue, scan.After, scan.Through, size}
	if scan.Key != nil {
		query, args = query+" AND key = $5", append(args, *scan.Key)
	}
	query += " ORDER BY " + order + hiddenLimit("$4")

	if scan.HeadsOnly {
		var item inbox.Item
		heads := db.Question{SQL: query, Args: args, Dest: itemDest(&item), Next: func() { items = append(items, item) }}
		err = r.tx.Ask(db.Question{SQL: sortsOff}, heads, db.Question{SQL: sortsOn})
		return items, len(items) < size, err
	}

	items, err = db.Collect(r.tx, pagedItemDest, limitPageBytes(query, order), args...)
	bytes := 0
	for _, item := range items {
		bytes += len(item.Payload)
	}
	return items, len(items) < size && bytes < pageBytes, err
}

// hiddenLimit returns a LIMIT clause whose value the planner cannot see, so that it reads an index
// in order. If outdated statistics predict fewer rows than a visible limit, the server reads and
// sorts all rows instead.
func hiddenLimit(parameter string) string { return " LIMIT (SELECT " + parameter + "::bigint)" }

// sortsOff and sortsOn enclose a statement for which the planner must avoid sorting, so that its
// ORDER BY determines which index is used. This guards against wrong statistics. A vacuum that runs
// during heavy publishing can record that a table has no rows. All plans then have an estimated
// cost near zero, and the server may read and sort a whole index.
const sortsOff, sortsOn = "SET LOCAL enable_sort = off", "SET LOCAL enable_sort TO DEFAULT"

// pagedItemDest is itemDest for a query from limitPageBytes. It discards the extra column.
func pagedItemDest(i *inbox.Item) []any { return append(itemDest(i), nil) }

// Older implements [storage.ItemReader].
func (r Reader) Older(queue string, before int64, limit int) ([]int64, error) {
	return r.queryIDs(`
SELECT id FROM (SELECT id FROM item WHERE queue = $1 AND created < $2 ORDER BY created, id LIMIT $3) AS o
ORDER BY id`, queue, before, sqlLimit(limit))
}

// FirstSince implements [storage.ItemReader]. Without the "+ 0", PostgreSQL might find the minimum
// by reading every item from the oldest on.
func (r Reader) FirstSince(queue string, since int64) (int64, error) {
	return r.queryNumber("SELECT COALESCE(min(id + 0), 0) FROM item WHERE queue = $1 AND created >= $2", queue, since)
}

// Expired implements [storage.ItemReader]. With the "+ 0", only the index that begins with the queue fits (PG-6.13).
func (r Reader) Expired(queue string, at int64, limit int) ([]int64, error) {
	if r.facts.earliestExpiry > at {
		return nil, nil
	}
	return r.queryIDsByIndex("SELECT id FROM item WHERE queue = $1 AND expires + 0 <= $2 ORDER BY expires + 0, id"+hiddenLimit("$3"), queue, at, sqlLimit(limit))
}

// Expiries implements [storage.ItemReader]. With IS NOT NULL, the server might read the whole index of expiry times.
func (r Reader) Expiries(items []int64) (map[int64]int64, error) {
	if r.facts.earliestExpiry == math.MaxInt64 || len(items) == 0 {
		return nil, nil
	}
	found := map[int64]int64{}
	var id, until int64
	err := r.tx.Rows([]any{&id, &until}, func() { found[id] = until },
		"SELECT id, expires FROM item WHERE id = ANY($1) AND COALESCE(expires, 0) <> 0", items)
	return found, err
}

// NextAfter implements [storage.ItemReader].
func (r Reader) NextAfter(queue string, id int64) (int64, error) {
	if q, known := r.facts.queue(queue); known && q.newest <= id {
		return 0, nil
	}
	return r.queryNumber("SELECT id FROM item WHERE queue = ANY(ARRAY[$1::text]) AND id > $2 ORDER BY queue, id LIMIT 1", queue, id)
}

// queryNumber returns the single number that query selects, or 0 if there is no row.
func (r Reader) queryNumber(query string, args ...any) (n int64, err error) {
	_, err = r.tx.Row([]any{&n}, query, args...)
	return n, err
}

func (r Reader) queryIDs(query string, args ...any) ([]int64, error) {
	return db.Collect(r.tx, func(id *int64) []any { return []any{id} }, query, args...)
}

// queryIDsByIndex runs a query whose ORDER BY only chooses the index (see sortsOff), and returns its ids in ascending order.
func (r Reader) queryIDsByIndex(query string, args ...any) (ids []int64, _ error) {
	var id int64
	search := db.Question{SQL: query, Args: args, Dest: []any{&id}, Next: func() { ids = append(ids, id) }}
	if err := r.tx.Ask(db.Question{SQL: sortsOff}, search, db.Question{SQL: sortsOn}); err != nil {
		return nil, err
	}

	slices.Sort(ids)
	return ids, nil
}

// sqlLimit converts a limit of the ports, where 0 means none, to a value for LIMIT.
func sqlLimit(limit int) int64 {
	if limit == 0 {
		return math.MaxInt64
	}
	return int64(limit)
}

// firstRow returns the first element of a query's result. ok is false if the result is empty.
func firstRow[T any](found []T, err error) (one T, ok bool, _ error) {
	if err != nil || len(found) == 0 {
		return one, false, err
	}
	return found[0], true, nil
}
