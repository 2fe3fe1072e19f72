package app

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Limits of what an itemBatch reads at once.
const (
	batchItems = 128
	batchBytes = 1 << 20 // of payloads; the last one may go beyond
)

// itemBatch reads items whose ids are known in advance, several in each query.
type itemBatch struct {
	reader  storage.Reader
	size    int // of the next batch; 0 means batchItems
	read    map[int64]inbox.Item
	queried []int64 // the ids of the last batch if it was read whole; those not in read do not exist
}

// first returns the item with the first of the ids. The others will probably be asked for next.
func (b *itemBatch) first(ids []int64) (inbox.Item, bool, error) {
	finder := asFinder(b.reader)
	for {
		if item, found := b.read[ids[0]]; found || slices.Contains(b.queried, ids[0]) {
			return item, found, nil
		}
		size := min(cmp.Or(b.size, batchItems), len(ids))
		if finder == nil || size < 2 {
			return b.reader.Item(ids[0])
		}
		if err := b.fill(finder, ids[:size]); err != nil {
			return inbox.Item{}, false, err
		}
	}
}

// fill replaces what was read. If it stops at batchBytes, before the lowest ids, the next batch is smaller.
func (b *itemBatch) fill(finder storage.Finder, ids []int64) error {
	b.read, b.queried = make(map[int64]inbox.Item, len(ids)), ids
	descending := slices.Sorted(slices.Values(ids))
	slices.Reverse(descending)
	bytes := 0
	err := finder.ScanItems(descending, "", func(item inbox.Item) (bool, error) {
		b.read[item.ID] = item
		bytes += len(item.Payload)
		return bytes < batchBytes, nil
	})
	if bytes >= batchBytes {
		b.queried, b.size = nil, max(1, len(b.read)-1)
	}
	return err
}
