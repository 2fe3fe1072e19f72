package sqlstore

import (
	"sync/atomic"
	"time"
)

// Asking for the log's length costs a fifth of a small commit's processor time. So afterCommit asks only
// when the statements since then may have written uncheckedBytes, or after uncheckedTime. The time covers
// what a statement's arguments do not show, such as the overwriting of a large item.
const (
	uncheckedBytes = 128 << 10
	uncheckedTime  = 20 * time.Millisecond
)

// statementBytes is about what a statement writes in addition to its arguments.
const statementBytes = 4 << 10

// logGrowth estimates what was written since the last check of the log.
type logGrowth struct {
	bytes     atomic.Int64
	checkedAt time.Time // guarded by the writer slot
}

// add counts a statement that writes.
func (g *logGrowth) add(args []any) {
	bytes := statementBytes
	for _, arg := range args {
		switch arg := arg.(type) {
		case string:
			bytes += len(arg)
		case []byte:
			bytes += len(arg)
		}
	}
	g.bytes.Add(int64(bytes))
}

// takeCheck reports whether a check is due. If so, it resets the bytes and the time since the last check.
func (g *logGrowth) takeCheck(now time.Time) bool {
	isDue := g.bytes.Load() >= uncheckedBytes || now.Sub(g.checkedAt) >= uncheckedTime
	if isDue {
		g.bytes.Store(0)
		g.checkedAt = now
	}
	return isDue
}
