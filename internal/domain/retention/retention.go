// Package retention has the rules that only the default limit follows (RET-6, RET-7). Those of all
// limits are in domain/inbox.
package retention

import "github.com/tundish-go/tundish/domain/inbox"

const day = 24 * 60 * 60

// Spares reports whether the default limit keeps an item because of this lease: a dead letter stays
// for a week after its last attempt (RET-6).
func Spares(l inbox.Lease, now int64) bool { return l.Parked && now-l.Until <= 7*day }

// Spared says that a queue has only dead letters up to an id, so that a publish need not read them
// again (RET-4). It ends after a day, since they age or get unparked. Until then Count may be
// too high, which only keeps more items.
type Spared struct {
	Through int64 `json:"through"`
	Count   int64 `json:"count"`
	Since   int64 `json:"since"` // Unix seconds
}

// Until returns the time at which s ends.
func (s Spared) Until() int64 { return s.Since + day }

// At returns s while it holds, and else an empty record that begins now.
func (s Spared) At(now int64) Spared {
	if now < s.Since || now >= s.Until() {
		return Spared{Since: now}
	}
	return s
}

// Ceiling returns how many items a queue may have before the default limit takes its next step, 2 %
// of the limit (RET-7). Left is how many the last step could not remove, or 0 if that is not known.
func Ceiling(left int64) int64 {
	limit := inbox.DefaultRetention().MaxItems
	return max(limit, left) + limit/50
}

// Running reports whether a publisher whose last commit was at that time may take steps (RET-7).
func Running(last, now int64) bool { return last <= now && now-last <= 60 }
