package history

import (
	"cmp"
	"slices"
)

// Merge combines the entries of the event file, stored, with the entries of the inbox, items. The
// result has the oldest first. The inbox stores only whole seconds, so an item is placed as late as
// possible within its second. It goes before the first stored event that mentions this item or a
// later one, or that records the closing of the sender's session (LOG-5).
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

// Newest returns the last limit entries of an ordered list, or all if limit is 0. It returns more
// if the cut would separate entries of the same second, so that a caller can request the previous
// page by time without missing any.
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
