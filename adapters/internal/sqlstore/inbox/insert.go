package inbox

import (
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Insert implements [storage.ItemWriter].
func (w Writer) Insert(item inbox.Item) (int64, error) {
	id, err := w.insertNew(item, 0)
	if err == nil {
		err = w.updateCounts(item.Queue, id, 1)
	}
	return id, err
}

// InsertAll implements [storage.ItemWriter]. It updates the counts only once.
func (w Writer) InsertAll(items []inbox.Item) (ids []int64, err error) {
	if len(items) == 0 {
		return nil, nil
	}
	ids = make([]int64, len(items))
	for i, item := range items {
		if ids[i], err = w.insertNew(item, i); err != nil {
			return nil, err
		}
	}
	return ids, w.updateCounts(items[0].Queue, ids[len(ids)-1], len(ids))
}

// InsertWithIDs implements [storage.ArchiveWriter].
func (w Writer) InsertWithIDs(items []inbox.Item) error {
	queue := items[0].Queue
	if err := w.addQueue(queue); err != nil {
		return err
	}
	for i, item := range items {
		if _, _, err := w.insertRow(item.ID, item, i); err != nil {
			return err
		}
		if err := w.storeExpiry(item.ID, item); err != nil {
			return err
		}
	}
	return w.updateCounts(queue, items[len(items)-1].ID, len(items))
}

// insertNew stores an item under a new id, and creates its queue's row if necessary. uncounted is
// the number of earlier items in the same batch, which updateCounts has not yet added to the
// queue's row.
func (w Writer) insertNew(item inbox.Item, uncounted int) (int64, error) {
	n, id, err := w.insertRow(nil, item, uncounted)
	if err == nil && n == 0 {
		if err = w.addQueue(item.Queue); err == nil {
			n, id, err = w.insertRow(nil, item, uncounted)
		}
	}
	if err == nil && n == 0 {
		err = &domain.Error{Code: domain.Internal, Text: "a queue did not take an item"}
	}
	if err != nil {
		return 0, err
	}
	return id, w.storeExpiry(id, item)
}

// insertRow stores an item under id, or under the next free id if id is nil. stored is 0 if the
// queue has no row yet. For uncounted, see insertNew.
func (w Writer) insertRow(id any, item inbox.Item, uncounted int) (stored, newID int64, err error) {
	return w.tx.Insert(`
INSERT INTO item (id, queue_id, seq, created_ms, key, payload)
SELECT ?, id, next_seq + ?, ?, ?, ? FROM queue WHERE name = ?`,
		id, uncounted, toMS(item.CreatedAt), nullableText(item.Key), unsafeString(item.Payload), item.Queue)
}

// updateCounts adds new items to the counts in their queue's row. newest is the id of the last new
// item.
func (w Writer) updateCounts(queue string, newest int64, items int) error {
	_, err := w.tx.Exec("UPDATE queue SET kept = kept + ?, newest_id = ?, next_seq = next_seq + ? WHERE name = ?",
		items, newest, items, queue)
	return err
}

// storeExpiry stores a new item's expiry time, if it has one.
func (w Writer) storeExpiry(id int64, item inbox.Item) error {
	if item.ExpiresAt == 0 {
		return nil
	}
	if err := w.tx.Create(schema.Times); err != nil {
		return err
	}
	_, err := w.tx.Exec("INSERT INTO expiry (item_id, queue_id, until_ms) SELECT ?, id, ? FROM queue WHERE name = ?",
		id, toMS(item.ExpiresAt), item.Queue)
	return err
}

// nullableText converts an optional string to an argument that both drivers accept.
func nullableText(s *string) any {
	if s == nil {
		return nil
	}
	return *s
}
