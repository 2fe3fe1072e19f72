package inbox

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// Bound is the former name of [BoundSubscription].
//
// Deprecated: Use [BoundSubscription].
type Bound = BoundSubscription

// Expiry is the former name of [LeaseExpiry].
//
// Deprecated: Use [LeaseExpiry].
type Expiry = LeaseExpiry

// Judged is the former name of [ScannedItem].
//
// Deprecated: Use [ScannedItem].
type Judged = ScannedItem

// Moment is the former name of [When].
//
// Deprecated: Use [When].
type Moment = When

// Ripe is the former name of [DueBy].
//
// Deprecated: Use [DueBy].
type Ripe = DueBy

// Verdict is the former name of [FilterResult].
//
// Deprecated: Use [FilterResult].
type Verdict = FilterResult

// Passed is the former name of [NotMatched].
//
// Deprecated: Use [NotMatched].
const Passed = NotMatched

// Lapsed is the former name of [Expired].
//
// Deprecated: Use [Expired].
const Lapsed = Expired

// The longest dedupe id, and the longest queue or key, in bytes.
//
// Deprecated: Use [domain.MaxLabelBytes].
const (
	MaxDedupeBytes = domain.MaxLabelBytes
	MaxQueueBytes  = domain.MaxLabelBytes
)

// Head is an item without its content.
//
// Deprecated: Use [Item].
type Head struct {
	ID        int64
	CreatedAt int64 // Unix seconds
}

// ExpiryAt is the former name of [LeaseExpiryAt].
//
// Deprecated: Use [LeaseExpiryAt].
func ExpiryAt(now int64) LeaseExpiry { return LeaseExpiryAt(now) }

// RipeAt is the former name of [DueAt].
//
// Deprecated: Use [DueAt].
func RipeAt(now int64) DueBy { return DueAt(now) }

// ParseMoment is the former name of [ParseWhen].
//
// Deprecated: Use [ParseWhen].
func ParseMoment(text string) (When, error) { return ParseWhen(text) }

// Overdue is the former name of [Unleased].
//
// Deprecated: Use [Unleased].
func Overdue(items []int64, leases []Lease, now int64) []int64 { return Unleased(items, leases, now) }

// Spent reports whether the item of a lease is parked at now, whatever rules.Share is.
//
// Deprecated: Use [Lease.IsParked].
func (l Lease) Spent(rules Rules, now int64) bool {
	rules.Share = One
	return l.IsParked(rules, now)
}

// DefaultText returns the whole text of an item without a template.
//
// Deprecated: Use [ItemText] with a nil rendering.
func DefaultText(item Item) string { return ItemText(item, OnAck, nil, len(item.Payload), "") }

// ItemTextWithin returns what a pull of at most limit bytes prints for item.
//
// Deprecated: Use [ItemText] with an empty program.
func ItemTextWithin(item Item, consume Consume, rendering *Rendering, limit int) string {
	return ItemText(item, consume, rendering, limit, "")
}

// withCurrentFields returns w with each deprecated field copied to its replacement, unless that is
// already set. It does not modify the caller's items.
func (w Window) withCurrentFields() Window {
	if len(w.ExpiredRetries) == 0 {
		w.ExpiredRetries = w.Lapsed
	}
	if slices.ContainsFunc(w.Items, func(it ScannedItem) bool { return it.Verdict != NotMatched }) {
		w.Items = slices.Clone(w.Items)
		for i, it := range w.Items {
			w.Items[i].Result = cmp.Or(it.Result, it.Verdict)
		}
	}
	return w
}
