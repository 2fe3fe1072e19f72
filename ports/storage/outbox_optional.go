package storage

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// OutboxBatcher is an [Outbox] that can change several lanes in one transaction. It is optional,
// and helps a store that has one writer at a time: concurrent calls of Accept then share a commit
// (OUT-1.9). A wrapper that embeds one of this module's stores inherits UpdateLanes. The outbox
// does not use the inherited method, so that every Accept goes through the wrapper's own
// UpdateLane.
//
// Only this module's own stores and workers need it. It stays exported because it was released.
type OutboxBatcher interface {
	// UpdateLanes is UpdateLane for all lanes that fn opens. A lane can be opened several
	// times, and each writer sees the changes of the earlier ones.
	UpdateLanes(ctx context.Context, fn func(open func(outbox.Lane) LaneWriter) error) error
}

// OutboxWatched is an [Outbox] with a cheap check for new prompts. It is optional: without it, a
// worker finds other processes' prompts at its next tick (OUT-3.7).
//
// Only this module's own stores and workers need it. It stays exported because it was released.
type OutboxWatched interface {
	// LastSeq returns a number that changes when an entry is inserted. The number may also change
	// at other times. It may stay the same if an insert commits after another one that has a higher
	// sequence number. LastSeq creates nothing, and returns 0 if there is no database yet.
	LastSeq(ctx context.Context) (int64, error)
}

// DueFilter is an [OutboxReader] that can skip whole workspaces. It is optional: without it, each
// tick also reads the due lanes for which the worker has no route (OUT-3.8).
//
// Only this module's own stores and workers need it. It stays exported because it was released.
type DueFilter interface {
	// DueLanesOf is DueLanes for the workspaces that are wanted, in the same order.
	DueLanesOf(wanted func(workspace string) bool, now, beyond time.Time, yield func(DueLane) bool) error
}
