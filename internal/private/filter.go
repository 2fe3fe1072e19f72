package private

// Filter is an offer of our compiled filters.
type Filter struct {
	// IgnoresTime says that an item which the filter rejects now is certain to be rejected later too.
	IgnoresTime bool
}

// FilterOf returns what a ports.Matcher offers, or the zero value.
func FilterOf(matcher any) Filter { return Of[Filter](matcher) }
