package history

import (
	"cmp"
	"slices"
)

// Merge returns the entries of the file of events and those of the inbox, the oldest first. The inbox
// knows only whole seconds. Within its second, an item comes as late as the stored events allow:
// before the first one that tells of it or of a later item, and before its sender's end (LOG-5).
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

// Newest returns the last entries of an ordered list: as many as the limit, and the rest of the first
// one's second. So the part before them can be asked for by time. A limit of 0 means all.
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
