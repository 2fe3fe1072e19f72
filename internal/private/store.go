package private

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Store is what one of our stores offers in addition to the released ports. Each of them embeds an
// Offer[Store], so a user's type that embeds the store inherits the offer. A function is nil if the
// store lacks the ability.
type Store struct {
	// Self is the store's pointer to itself, by which [Wraps] tells it from a user's type.
	Self any

	// Publish and TakeTurn carry out a request in one round trip, if its conditions hold. Only a store on
	// a server has them. They bypass Update, so package txn drops them if the store is wrapped. After an
	// error that does not wrap storage.ErrUnknown, nothing was stored.
	Publish  func(context.Context, OptimisticPublish) (PublishOutcome, error)
	TakeTurn func(context.Context, OptimisticTurn) (TurnOutcome, error)
	// Poll reads the prospect of a consumer's next turn at the time now, in one round trip and without a lock. It
	// leaves out work for which other turns are queuing already. If known is false, a snapshot must tell, for
	// example because the rules are no longer those of bound.
	Poll func(ctx context.Context, bound inbox.BoundSubscription, now int64) (prospect Prospect, known bool, err error)
	// ReadContents reads the keys and payloads that a [TurnOutcome] lacks. It returns them for the first few of
	// the ids, and at least for one. An item that has been removed has no payload.
	ReadContents func(ctx context.Context, ids []int64) ([]inbox.Item, error)
	// DropRequests deletes the copies of payloads that interrupted calls of Publish and TakeTurn have left on the server.
	DropRequests func(context.Context) error

	// Prepare installs the optional objects of a schema on a server, and grants the rights on them (PG-16). It
	// calls building before each index, which may take long.
	Prepare func(ctx context.Context, building func(index string)) (Preparation, error)
	// WarnOfSetup calls warn with what the operator of a long-running process must know: that its role lacks
	// something that only Prepare can give it (PG-16.4). Further calls repeat no warning.
	WarnOfSetup func(ctx context.Context, warn func(line string))

	// Outbox is the zero value in the store in memory.
	Outbox Outbox

	// ReportWrites calls written soon after any process may have committed, but may miss commits. So it
	// also calls poll, within 200 ms of a commit and at each whole second. It returns when ctx ends, or at once
	// if the system reports no writes.
	ReportWrites func(ctx context.Context, written, poll func())

	// WatchWhileIdle makes a store on a file let go of it when a restore asks, even while nothing uses the store. That
	// costs a look every few seconds (CARE-3.12). Call it once, before the store is used.
	WatchWhileIdle func()
}

// Preparation is what [Store.Prepare] has done.
type Preparation struct {
	Created   bool     // there was no inbox
	Installed []string // such as "the index scheduled_key"
	Granted   []string // the GRANT statements that it has run
	Ungranted []string // those that it leaves to the user
}

// WarnOfSetup calls [Store.WarnOfSetup], if the store has that.
func WarnOfSetup(ctx context.Context, store any, warn func(line string)) {
	if check := StoreOf(store).WarnOfSetup; check != nil {
		check(ctx, warn)
	}
}

// StoreOf returns what a store offers. That is the zero value, unless store is or embeds one of ours.
func StoreOf(store any) Store { return Of[Store](store) }

// Wraps reports whether v embeds one of our stores, and is not that store itself. Such a wrapper
// expects its own methods to see each change, so no fast path may bypass them.
func Wraps(v any) bool {
	self := StoreOf(v).Self
	return self != nil && self != v
}
