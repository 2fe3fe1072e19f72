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
	limits  map[string]inbox.State // nil if they are not known
	read    time.Time
	commits int64 // they hold while the inbox has this many
	alone   bool  // nobody else wrote before the last transaction
}

// likely reports whether the limits will probably hold in the next transaction. They are read again
// each second, since a restore can repeat a number of commits.
func (c *cachedLimits) likely() bool {
	return c != nil && c.alone && c.limits != nil && time.Since(c.read) < time.Second
}

// supply gives a new transaction the limits if they still hold. It returns the entry for after its
// commit, still without limits.
func (c *cachedLimits) supply(f *facts) *cachedLimits {
	next := &cachedLimits{read: time.Now(), commits: f.commits + 1, alone: c != nil && c.commits == f.commits}
	if f.limits == nil && next.alone && c.likely() {
		f.limits, next.read = c.limits, c.read
	}
	return next
}
