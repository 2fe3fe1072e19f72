package inbox

import (
	"cmp"

	"github.com/tundish-go/tundish/adapters/postgres/internal/nullable"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Insert implements [storage.ItemWriter].
func (w Writer) Insert(item inbox.Item) (int64, error) {
	ids, err := w.InsertAll([]inbox.Item{item})
	if err != nil {
		return 0, err
	}
	return ids[0], nil
}

// InsertAll implements [storage.ItemWriter].
func (w Writer) InsertAll(items []inbox.Item) ([]int64, error) {
	if len(items) == 0 {
		return nil, nil
	}
	ids := make([]int64, len(items))
	for i := range items {
		ids[i] = w.facts.last.Item + int64(i) + 1
	}
	return ids, w.insert(ids, items)
}

// InsertWithIDs implements [storage.ArchiveWriter].
func (w Writer) InsertWithIDs(items []inbox.Item) error {
	ids := make([]int64, len(items))
	for i, item := range items {
		ids[i] = item.ID
	}
	return w.insert(ids, items)
}

// insert stores items of one queue and updates the queue's counts, in one statement. It numbers
// them consecutively in the column seq, which has no gaps as long as only the oldest items are
// removed.
func (w Writer) insert(ids []int64, items []inbox.Item) error {
	queue, n := items[0].Queue, len(items)
	created := make([]int64, n)
	expires := make([]*int64, n)
	keys := make([]*string, n)
	payloads := make([][]byte, n)
	for i, item := range items {
		created[i], keys[i] = item.CreatedAt, item.Key
		payloads[i] = append([]byte{}, item.Payload...) // sent later, when the caller may have reused the buffer
		if item.ExpiresAt != 0 {
			expires[i] = &item.ExpiresAt
			w.facts.earliestExpiry = min(w.facts.earliestExpiry, item.ExpiresAt)
		}
	}

	w.facts.last.Item = max(w.facts.last.Item, ids[n-1]) // an import may have raised it further
	w.facts.countersChanged = true
	w.facts.recordInserts(queue, int64(n), ids[n-1])
	w.tx.HintAfterCommit(queue, n)
	return w.tx.Call("tundish_insert_items", queue, ids[n-1], ids, created, nullable.Array(expires), nullable.Array(keys), payloads)
}

// Remove implements [storage.ItemWriter]. Each condition is written so that only one index fits it.
// A join that was planned while the tables were small would scan them in full.
func (w Writer) Remove(queue string, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	w.facts.invalidateQueue(queue)
	return cmp.Or(w.tx.Later(sortsOff), w.tx.Later(`
WITH i AS (DELETE FROM item WHERE ctid = ANY(ARRAY(SELECT ctid FROM item WHERE id = ANY($2) AND (queue = $1) IS TRUE ORDER BY id)) RETURNING id),
  a AS (DELETE FROM ack WHERE item = ANY(ARRAY(SELECT id FROM i))),
  l AS (DELETE FROM lease WHERE ctid = ANY(ARRAY(SELECT ctid FROM lease WHERE item = ANY(ARRAY(SELECT id FROM i)) ORDER BY item))),
  s AS (DELETE FROM shown WHERE item = ANY(ARRAY(SELECT id FROM i))),
  f AS (DELETE FROM tundish_failure WHERE ctid = ANY(ARRAY(SELECT ctid FROM tundish_failure WHERE item = ANY(ARRAY(SELECT id FROM i)) ORDER BY item)))
UPDATE queue SET kept = kept - (SELECT count(*) FROM i),
  newest = COALESCE((SELECT id FROM item WHERE queue = ANY(ARRAY[$1::text]) AND id <> ALL($2) ORDER BY queue DESC, id DESC LIMIT 1), 0)
WHERE name = $1`, queue, ids), w.tx.Later(sortsOn))
}
