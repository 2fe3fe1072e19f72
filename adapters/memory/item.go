package memory

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func (r reader) Item(id int64) (inbox.Item, bool, error) {
	for _, items := range r.items.Rows {
		if i, ok := slices.BinarySearchFunc(items, id, compareID); ok {
			return cloneItem(items[i]), true, nil
		}
	}
	return inbox.Item{}, false, nil
}

func (r reader) Scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	items := slices.Clone(r.itemsAfter(scan.Queue, scan.After))
	if scan.Descending {
		slices.Reverse(items)
	}

	yielded := 0
	for _, item := range items {
		if !scanSelects(scan, item) {
			continue
		}
		if scan.Limit > 0 && yielded == scan.Limit {
			return nil
		}

		yielded++
		if scan.HeadsOnly {
			item.Key, item.Payload = nil, nil
		}
		if more, err := yield(cloneItem(item)); err != nil || !more {
			return err
		}
	}
	return nil
}

func scanSelects(scan storage.Scan, item inbox.Item) bool {
	if scan.Through != 0 && item.ID > scan.Through {
		return false
	}
	return scan.Key == nil || item.Key != nil && *item.Key == *scan.Key
}

func (r reader) Older(queue string, before int64, limit int) ([]int64, error) {
	return r.earliestIDs(queue, limit, func(item inbox.Item) (int64, bool) { return item.CreatedAt, item.CreatedAt < before }), nil
}

func (r reader) Expired(queue string, at int64, limit int) ([]int64, error) {
	return r.earliestIDs(queue, limit, func(item inbox.Item) (int64, bool) {
		return item.ExpiresAt, item.ExpiresAt != 0 && item.ExpiresAt <= at
	}), nil
}

// earliestIDs returns the ids of up to limit items of a queue with the earliest times, sorted by
// id. timeOf returns an item's time, and whether to consider the item at all.
func (r reader) earliestIDs(queue string, limit int, timeOf func(inbox.Item) (at int64, ok bool)) []int64 {
	type row struct{ at, id int64 }
	var rows []row
	for _, item := range r.itemsAfter(queue, 0) {
		if at, ok := timeOf(item); ok {
			rows = append(rows, row{at, item.ID})
		}
	}
	slices.SortFunc(rows, func(a, b row) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.id, b.id)) })
	var ids []int64
	for _, row := range rows[:min(limit, len(rows))] {
		ids = append(ids, row.id)
	}
	slices.Sort(ids)
	return ids
}

func (r reader) NextAfter(queue string, id int64) (int64, error) {
	if items := r.itemsAfter(queue, id); len(items) > 0 {
		return items[0].ID, nil
	}
	return 0, nil
}

func (r reader) Queues() ([]inbox.QueueCount, error) {
	var counts []inbox.QueueCount
	for _, queue := range slices.Sorted(maps.Keys(r.items.Rows)) {
		counts = append(counts, inbox.QueueCount{Queue: queue, Count: int64(len(r.items.Rows[queue]))})
	}
	return counts, nil
}

func (r reader) Count(queue string) (int64, error) { return int64(len(r.items.Rows[queue])), nil }

func (r reader) Newest(queue string) (int64, error) { return r.newest(queue), nil }

func (r reader) newest(queue string) int64 {
	items := r.items.Rows[queue]
	if len(items) == 0 {
		return 0
	}
	return items[len(items)-1].ID
}

// itemsAfter returns the items of a queue whose ids are greater than id. The caller must not modify
// them.
func (r reader) itemsAfter(queue string, id int64) []inbox.Item {
	items := r.items.Rows[queue]
	i, found := slices.BinarySearchFunc(items, id, compareID)
	if found {
		i++
	}
	return items[i:]
}

// Insert may append to an array that older snapshots share. That is safe, because their slices are
// shorter and never read the new element.
func (w writer) Insert(item inbox.Item) (int64, error) {
	w.lastItem++
	item.ID = w.lastItem
	w.items.Put(item.Queue, append(w.items.Rows[item.Queue], cloneItem(item)))
	return item.ID, nil
}

func (w writer) InsertAll(items []inbox.Item) ([]int64, error) {
	ids := make([]int64, len(items))
	for i, item := range items {
		var err error
		if ids[i], err = w.Insert(item); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

func (w writer) Remove(queue string, ids []int64) error {
	var kept []inbox.Item
	gone := map[int64]bool{}
	wanted := idSet(ids)
	for _, item := range w.items.Rows[queue] {
		if wanted[item.ID] {
			gone[item.ID] = true
		} else {
			kept = append(kept, item)
		}
	}

	switch {
	case len(gone) == 0:
		return nil
	case len(kept) == 0:
		w.items.Remove(func(name string) bool { return name == queue })
	default:
		w.items.Put(queue, kept)
	}

	w.acks.Remove(func(c claimKey) bool { return gone[c.item] })
	w.removeLeases(func(c claimKey) bool { return gone[c.item] })
	w.failures.Remove(func(c claimKey) bool { return gone[c.item] })
	w.shown.Remove(func(key shownKey) bool { return gone[key.item] })
	return nil
}

func compareID(item inbox.Item, id int64) int { return cmp.Compare(item.ID, id) }

// cloneItem returns a copy of item that shares no memory with it.
func cloneItem(item inbox.Item) inbox.Item {
	item.Payload = bytes.Clone(item.Payload)
	if item.Key != nil {
		key := *item.Key
		item.Key = &key
	}
	return item
}
