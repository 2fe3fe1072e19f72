package inbox

import (
	"cmp"
	"slices"
)

// DueOrder returns the bindings that are due at now, in the order in which a pull visits them: by due time, then by the
// number of the last pull that delivered items, then by name (PULL-10).
//
// If the rules of a subscription cannot be read, its interval is unknown, and [MaxDuration] is assumed. Its binding
// then becomes due only when the stored due time is reached.
func DueOrder(bound []BoundSubscription, now int64) []BoundSubscription {
	due := make([]BoundSubscription, 0, len(bound))
	for _, b := range bound {
		every := b.Subscription.Rules.Every
		if b.Subscription.Broken != "" {
			every = MaxDuration
		}
		if Due(b.Binding.NextAt, every, now) {
			due = append(due, b)
		}
	}

	slices.SortStableFunc(due, func(a, b BoundSubscription) int {
		return cmp.Or(
			cmp.Compare(a.Binding.NextAt, b.Binding.NextAt),
			cmp.Compare(a.Binding.LastPull, b.Binding.LastPull),
			cmp.Compare(a.Binding.Subscription, b.Binding.Subscription),
		)
	})
	return due
}
