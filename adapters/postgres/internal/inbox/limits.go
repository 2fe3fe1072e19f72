package inbox

import (
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// LimitsCache caches the retention limits that the database remembers for each queue, from one
// transaction to the next. While a process is the only writer, the cache saves a query in each
// transaction. The zero value is ready for use.
type LimitsCache struct {
	last atomic.Pointer[cachedLimits]
}

// cachedLimits is a snapshot of the remembered limits. It is not modified once it is in the cache.
type cachedLimits struct {
	limits     map[string]inbox.State // by state name; nil if unknown
	readAt     time.Time              // when limits was read from the server
	commits    int64                  // limits is valid while the inbox has this number of commits
	soleWriter bool                   // no other process committed between this process's last two transactions
}

// likelyValid reports whether the cached limits will probably still be valid in the next
// transaction. They expire after a second even if the commit count matches, because a restore can
// make the same count occur again with other limits.
func (c *cachedLimits) likelyValid() bool {
	if c == nil || c.limits == nil {
		return false
	}
	return c.soleWriter && time.Since(c.readAt) < time.Second
}

// applyTo copies the cached limits into f, the facts of a new transaction, if they are still valid.
// It returns the entry to cache once that transaction has committed. The caller fills in the limits
// of that entry. c may be nil.
func (c *cachedLimits) applyTo(f *facts) *cachedLimits {
	next := &cachedLimits{readAt: time.Now(), commits: f.commits + 1, soleWriter: c != nil && c.commits == f.commits}
	if f.limits == nil && next.soleWriter && c.likelyValid() {
		f.limits, next.readAt = c.limits, c.readAt
	}
	return next
}
