// Package retention has the rules that only the default limit and higher ones follow (RET-6, RET-7).
// Those of all limits are in domain/inbox.
package retention

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

const (
	hour = 60 * 60
	day  = 24 * hour
	week = 7 * day
)

// Spares reports whether a limit keeps an item as a dead letter because of this lease: it stays for a
// week after its last attempt (RET-6).
func Spares(l inbox.Lease, now int64) bool { return l.Parked && now-l.Until <= week }

// isLongLived reports whether an open lease may stay for long: its item waits for a retry, or its handler
// has run for an hour. Other leases end soon, so the limit waits for them.
func isLongLived(l inbox.Lease, now int64) bool { return !l.Held(now) || now-l.Granted >= hour }

// SplitOldest divides the oldest items of a queue, which are ascending and which all readers have passed. The
// count limit removes some, and spares others if it is a sparing one. It stops before any other item with an
// open lease that holds it back (RET-1.4, RET-6). Leases are those on the items.
func SplitOldest(items []int64, leases []inbox.Lease, readers []inbox.QueueReader, sparing bool, now int64) (removed, spared []int64) {
	stays, stops := map[int64]bool{}, map[int64]bool{}
	for _, l := range leases {
		switch {
		case l.Parked:
			stays[l.Item] = stays[l.Item] || sparing && Spares(l, now)
		case !holdsBack(l, readers):
		case sparing && isLongLived(l, now):
			stays[l.Item] = true
		default:
			stops[l.Item] = true
		}
	}
	for _, item := range items {
		switch {
		case stops[item]:
			return removed, spared
		case stays[item]:
			spared = append(spared, item)
		default:
			removed = append(removed, item)
		}
	}
	return removed, spared
}

// holdsBack reports whether an open lease keeps its item from the count limit.
func holdsBack(l inbox.Lease, readers []inbox.QueueReader) bool {
	i := slices.IndexFunc(readers, func(r inbox.QueueReader) bool { return r.Subscription.Name == l.Subscription })
	if i < 0 {
		return false
	}
	reader := readers[i]
	reader.LowestOpen = l.Item
	return inbox.Hold([]inbox.QueueReader{reader}, l.Item) < l.Item
}

// Spared says that a queue has only spared items up to an id, so that a publish need not read them
// again (RET-4). They age, get unparked or are finished, so the record ends after a day, once it has
// doubled, or with the week of its last dead letter. Until then Count may be too high, which only keeps more items.
type Spared struct {
	Through int64 `json:"through"`
	Count   int64 `json:"count"`
	Since   int64 `json:"since"` // Unix seconds
	// Renewal is nil if an earlier release has written the record, which then lasts its day.
	Renewal *Renewal `json:"renewal,omitempty"`
}

// Renewal has the facts by which a record ends before its day is over.
type Renewal struct {
	Through    int64 `json:"through"`     // of the record before this one
	Kept       int64 `json:"kept"`        // how many items up to there are still spared
	LastParked int64 `json:"last_parked"` // when the last dead letter was parked, in Unix seconds; 0 if there is none
}

// NewSpared returns an empty record that begins now.
func NewSpared(now int64) Spared { return Spared{Since: now, Renewal: &Renewal{}} }

// Until returns the time at which s ends.
func (s Spared) Until() int64 { return s.Since + day }

// ValidAt returns s while it holds, and else an empty record that begins now. Since a record must double
// before it ends early, an item is read again only a few times on average.
func (s Spared) ValidAt(now int64) Spared {
	const slack = 1000 // items; a small record is not worth renewing
	outdated := now < s.Since || now >= s.Until()
	doubled := s.Renewal != nil && s.Count > 2*s.Renewal.Kept+slack
	aged := s.Renewal != nil && s.Renewal.LastParked != 0 && now-s.Renewal.LastParked > week
	if outdated || doubled || aged {
		return Spared{Since: now, Renewal: &Renewal{Through: s.Through}}
	}
	return s
}

// With returns the record after more items were spared at now, which are ascending. Leases are those on them.
func (s Spared) With(items []int64, leases []inbox.Lease, now int64) Spared {
	if len(items) == 0 {
		return s
	}
	s.Through, s.Count = items[len(items)-1], s.Count+int64(len(items))
	if s.Renewal == nil {
		return s
	}
	renewal := *s.Renewal
	kept, _ := slices.BinarySearch(items, renewal.Through+1)
	renewal.Kept += int64(kept)
	for _, l := range leases {
		if Spares(l, now) {
			renewal.LastParked = max(renewal.LastParked, l.Until)
		}
	}
	s.Renewal = &renewal
	return s
}

// Ceiling returns how many items a queue may have before the default limit takes its next step, 2 %
// of the limit (RET-7). Left is how many the last step could not remove, or 0 if that is not known.
func Ceiling(left int64) int64 {
	limit := inbox.DefaultRetention().MaxItems
	return max(limit, left) + limit/50
}

// RecentlyCommitted reports whether a publisher whose last commit was at that time may take steps (RET-7).
func RecentlyCommitted(last, now int64) bool { return last <= now && now-last <= 60 }
