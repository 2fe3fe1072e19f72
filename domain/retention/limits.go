package retention

import "github.com/tundish-go/tundish/domain/inbox"

// Limits holds a publisher's limits for a queue and describes how they are applied.
type Limits struct {
	inbox.Retention
	// ByDefault indicates that the limits equal the default and that the user is not known to have configured them.
	ByDefault bool
	// InSteps is stricter than ByDefault: the limits equal the default, and the user has definitely not configured
	// them. Only then may excess items be removed in occasional steps rather than on every publish (RET-7).
	InSteps bool
	// Sparing indicates that ByDefault is set or that the limits keep more than the default. The count limit then keeps
	// dead letters and waiting jobs, and removes the items around them (RET-6).
	Sparing bool
}

// NewLimits classifies own, a publisher's limits for a queue. The configured function reports whether a queue's limits
// were set explicitly, and is called only if own is the default. Pass nil if this information is not available.
func NewLimits(own inbox.Retention, queue string, configured func(queue string) bool) Limits {
	l := Limits{Retention: own}
	if own == inbox.DefaultRetention() {
		l.InSteps = configured != nil && !configured(queue)
		l.ByDefault = configured == nil || l.InSteps
	}
	l.Sparing = l.ByDefault || own.KeepsMore()
	return l
}
