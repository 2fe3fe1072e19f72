package history

import (
	"cmp"
	"slices"
)

// Merge combines the entries of the event file with those of the inbox, the oldest first. The inbox
// stores only whole seconds. Within its second, an item is placed as late as possible: just before
// the first stored event that mentions it or a later item, or that closes its sender (LOG-5).
func Merge(stored, items []Entry) []Entry {
	stored = slices.SortedStableFunc(slices.Values(stored), func(a, b Entry) int { return a.At.Compare(b.At) })
	items = slices.SortedFunc(slices.Values(items), func(a, b Entry) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Items[0], b.Items[0]))
	})

	merged := make([]Entry, 0, len(stored)+len(items))
	for _, event := range stored {
		for len(items) > 0 && items[0].precedes(event) {
			merged, items = append(merged, items[0]), items[1:]
		}
		merged = append(merged, event)
	}
	return append(merged, items...)
}

// precedes reports whether an entry of the inbox comes before a stored one.
func (e Entry) precedes(stored Entry) bool {
	if second := stored.At.Unix(); e.At.Unix() != second {
		return e.At.Unix() < second
	}
	senderCloses := stored.Kind == Closed && stored.Agent == e.Agent
	return senderCloses || slices.ContainsFunc(stored.Items, func(id int64) bool { return id >= e.Items[0] })
}

// Newest returns the last limit entries of an ordered list, or all if limit is 0. It adds the other
// entries of the oldest second, so that the previous page can be requested by time.
func Newest(entries []Entry, limit int) []Entry {
	if limit <= 0 || len(entries) <= limit {
		return entries
	}
	first := len(entries) - limit
	for first > 0 && entries[first-1].At.Unix() == entries[first].At.Unix() {
		first--
	}
	return entries[first:]
}
