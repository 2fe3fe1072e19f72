package memory

import (
	"bytes"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func (r reader) ItemIDs(q storage.ItemQuery) (ids []int64, _ error) {
	for queue, items := range r.items.Rows {
		if q.LastQueue != "" && (queue < q.FirstQueue || queue > q.LastQueue) {
			continue
		}
		for _, item := range items {
			ack, acked := r.acks.Get(claimKey{q.Subscription, item.ID})
			inRange := q.Through == 0 || item.ID <= q.Through
			excludedByAck := acked && ack.Owner == q.UnackedBy
			if inRange && !excludedByAck {
				ids = append(ids, item.ID)
			}
		}
	}

	slices.Sort(ids)
	slices.Reverse(ids)
	if q.Limit > 0 {
		ids = ids[:min(q.Limit, len(ids))]
	}
	return ids, nil
}

func (r reader) ScanItems(ids []int64, text string, yield func(inbox.Item) (bool, error)) error {
	for _, id := range ids {
		if item, ok, _ := r.Item(id); ok && bytes.Contains(item.Payload, []byte(text)) {
			if more, err := yield(item); err != nil || !more {
				return err
			}
		}
	}
	return nil
}

func (w writer) RemoveAck(subscription string, item int64) error {
	w.acks.Remove(func(c claimKey) bool { return c == claimKey{subscription, item} })
	return nil
}
