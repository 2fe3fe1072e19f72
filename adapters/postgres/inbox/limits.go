package inbox

import (
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// LimitsCache keeps the held limits from one transaction to the next, which saves a process a query
// for each commit while it is the only writer. The zero value is ready for use.
type LimitsCache struct {
	last atomic.Pointer[cachedLimits]

	// These are about package unversioned. They are here because [Update] gets nothing else that lasts.
	creationTried atomic.Int64 // the Unix minute of the last attempt
	hasFunctions  atomic.Bool
}

// creationDue reports whether it is time to try again to create what belongs to no version.
func (c *LimitsCache) creationDue() bool {
	minute := time.Now().Unix() / 60
	return c.creationTried.Swap(minute) != minute
}

type cachedLimits struct {
	limits     map[string]inbox.State // nil if they are not known
	readAt     time.Time
	commits    int64 // they hold while the inbox has this many
	soleWriter bool  // nobody else wrote before the last transaction
}

// likelyValid reports whether the limits will probably hold in the next transaction. They are read again
// each second, since a restore can repeat a number of commits.
func (c *cachedLimits) likelyValid() bool {
	return c != nil && c.soleWriter && c.limits != nil && time.Since(c.readAt) < time.Second
}

// applyTo gives a new transaction the limits if they still hold. It returns the entry for after its
// commit, still without limits.
func (c *cachedLimits) applyTo(f *facts) *cachedLimits {
	next := &cachedLimits{readAt: time.Now(), commits: f.commits + 1, soleWriter: c != nil && c.commits == f.commits}
	if f.limits == nil && next.soleWriter && c.likelyValid() {
		f.limits, next.readAt = c.limits, c.readAt
	}
	return next
}
