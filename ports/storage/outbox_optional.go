package storage

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// OutboxBatcher is an [Outbox] that can change several lanes in one transaction. It is optional,
// and helps a store that has one writer at a time: concurrent accepts then share a commit
// (OUT-1.9). A type that embeds a store of this module inherits this port, but the outbox ignores
// it there, so that the type's own UpdateLane sees each accept.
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
	// LastSeq returns a number that changes when an entry is inserted. It may also change
	// at other times, and may miss an insert that a later one has overtaken. It creates
	// nothing, and is 0 if there is no database yet.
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
