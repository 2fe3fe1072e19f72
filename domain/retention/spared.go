package retention

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// The PostgreSQL function tundish_trim_queue duplicates [SplitOldest], [Spared.ValidAt] and [Spared.With], so change
// them together.
const (
	LongLeaseSeconds    = 60 * 60          // a job that has run for this long is spared
	DeadLetterSeconds   = 7 * 24 * 60 * 60 // a dead letter is spared for this long
	SparedRecordSeconds = 24 * 60 * 60     // the maximum lifetime of a [Spared] record
	SparedSlack         = 1000             // in items; a small record is not worth renewing

	// SparedPrefix, followed by a queue name, names the state that stores the queue's [Spared] record.
	SparedPrefix = inbox.ReservedPrefix + "spared/"
)

// Spares reports whether the lease's item is a dead letter whose last attempt ended at most a week
// ago. The count limit keeps such an item if [Limits.Sparing] is set (RET-6).
func Spares(l inbox.Lease, now int64) bool { return l.Parked && now-l.Until <= DeadLetterSeconds }

// isLongLived reports whether an open lease may remain for a long time: its item waits for a retry,
// or its handler has been running for an hour. Other leases end soon, so removal simply stops at
// their items.
func isLongLived(l inbox.Lease, now int64) bool {
	return !l.Held(now) || now-l.Granted >= LongLeaseSeconds
}

// SplitOldest divides the oldest items of a queue into those that the count limit removes and those that it spares.
// items must be in ascending order, and every reader's position must be past them. leases holds the leases on these
// items.
//
// If sparing is set, recent dead letters and items with long-lived leases are spared. Any other open lease that lowers
// the retention floor stops the split: its item and all later items are left out of both results (RET-1.4, RET-6).
func SplitOldest(items []int64, leases []inbox.Lease, readers []inbox.QueueReader, sparing bool, now int64) (removed, spared []int64) {
	isSpared, blocksRemoval := map[int64]bool{}, map[int64]bool{}
	for _, l := range leases {
		switch {
		case l.Parked:
			isSpared[l.Item] = isSpared[l.Item] || sparing && Spares(l, now)
		case !holdsBack(l, readers): // the lease does not affect retention
		case sparing && isLongLived(l, now):
			isSpared[l.Item] = true
		default:
			blocksRemoval[l.Item] = true
		}
	}

	for _, item := range items {
		switch {
		case blocksRemoval[item]:
			return removed, spared
		case isSpared[item]:
			spared = append(spared, item)
		default:
			removed = append(removed, item)
		}
	}
	return removed, spared
}

// holdsBack reports whether an open lease lowers the retention floor below its item.
func holdsBack(l inbox.Lease, readers []inbox.QueueReader) bool {
	i := slices.IndexFunc(readers, func(r inbox.QueueReader) bool { return r.Subscription.Name == l.Subscription })
	if i < 0 {
		return false
	}
	reader := readers[i]
	reader.LowestOpen = l.Item
	return inbox.Hold([]inbox.QueueReader{reader}, l.Item) < l.Item
}

// Spared is a stored record of the oldest items in a queue that were kept despite being over the count limit. There are
// Count items with ids up to Through, and all of them were spared, so a publish does not need to read them again
// (RET-4).
//
// The record goes stale as these items age, are unparked or are finished. It is therefore discarded after a day, when
// its count has doubled, or when its last dead letter is a week old. Until then Count may be too high, but the only
// effect is that more items are kept (RET-6.4).
type Spared struct {
	Through int64 `json:"through"`
	Count   int64 `json:"count"`
	Since   int64 `json:"since"` // Unix seconds
	// Renewal is nil in a record stored by a release before 0.3.0. Such a record is discarded only after a full day.
	Renewal *Renewal `json:"renewal,omitempty"`
}

// Renewal holds the facts that decide whether a [Spared] record is discarded in less than a day.
type Renewal struct {
	Through    int64 `json:"through"`     // the end of the previous record
	Kept       int64 `json:"kept"`        // how many items up to Through are still spared
	LastParked int64 `json:"last_parked"` // when the last dead letter was parked, in Unix seconds; 0 if there is none
}

// NewSpared returns an empty record that begins now.
func NewSpared(now int64) Spared { return Spared{Since: now, Renewal: &Renewal{}} }

// Until returns the latest Unix time at which s expires.
func (s Spared) Until() int64 { return s.Since + SparedRecordSeconds }

// ValidAt returns s if it is still valid at now, and otherwise an empty record that begins now. In the latter case,
// publishes must read the spared items again. A growing record is discarded only when its count has doubled, so each
// item is reread only a few times on average.
func (s Spared) ValidAt(now int64) Spared {
	outdated := now < s.Since || now >= s.Until()
	doubled := s.Renewal != nil && s.Count > 2*s.Renewal.Kept+SparedSlack
	aged := s.Renewal != nil && s.Renewal.LastParked != 0 && now-s.Renewal.LastParked > DeadLetterSeconds
	if outdated || doubled || aged {
		return Spared{Since: now, Renewal: &Renewal{Through: s.Through}}
	}
	return s
}

// With returns the record after more items have been spared at now. items must be in ascending order, and leases holds
// the leases on those items.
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
