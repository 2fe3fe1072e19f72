package private

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// An optimistic request lets a server do in one round trip what a transaction would do in several, so
// that no lock is held meanwhile (PG-6.6). Package app computes each value. The server applies them if
// the request's conditions hold, and otherwise changes nothing. Then app runs a usual transaction.

// OptimisticPublish is a request to turn a queue's due messages into items, to add Items, and to apply
// the count limit. Its conditions, at Now, are:
//   - the States are as given, and no item of the queue has expired;
//   - the due messages have no dedupe ids, and at most ReleaseBytes of payload;
//   - no message that stays scheduled would have to be marked as overtaken;
//   - none of the Dedupes has a record;
//   - the count limit would not spare, park or drop an item.
type OptimisticPublish struct {
	Queue         string
	Now           int64
	Items         []inbox.Item // may be empty
	Dedupes       []string     // one for each item, and empty for none; the others must differ
	MostForgotten int          // how many outdated dedupe records may be deleted
	ReleaseBytes  int
	// States are those from which the bounds were computed. Only whether they exist, their Data and their
	// ExpiresAt are compared.
	States []inbox.State
	Bounds
	// Patience limits the wait for a connection and for the lock. After that, nothing is stored, and
	// there is no error. With 0, the usual limits apply.
	Patience time.Duration
}

// Bounds tell a server how to apply a queue's count limit.
type Bounds struct {
	Room int64 // with more items than this, the queue is full
	// Keep is the number of items to which a full queue is cut, besides SparedCount. If it is 0, the
	// server refuses to publish to a full queue.
	Keep        int64
	SparedCount int64
	After       int64 // only items with higher ids are removed
	// Sparing says that a removal must spare an item whose lease is not held, or was granted no later than
	// YoungAfter. At other open leases it stops.
	Sparing    bool
	YoungAfter int64
}

// PublishOutcome is the result of an [OptimisticPublish].
type PublishOutcome struct {
	Tried  bool          // the request was sent
	Stored bool          // its conditions held
	States []inbox.State // the present states, if they differ from those of the request

	FirstID  int64 // of Items; the others follow without a gap
	Released int
	Left     int64 // the number of the queue's items afterward; 0 if nothing was added, or the answer was lost

	WasFull        bool
	Subscribed     bool // the full queue has a subscription
	Removed        int
	RemovedThrough int64
}

// OptimisticTurn is a request to store a consumer's results and renewals, and to lease items. Its
// conditions, at Grant.Granted, are:
//   - the subscription has the Rules, the subscriber is bound to it, and the Held leases are unchanged;
//   - if items are wanted, no counts are unreported, and no lease must be parked or has a wrong time;
//   - the chosen items are small, and none of them has expired or is claimed.
type OptimisticTurn struct {
	Rules inbox.Rules
	Grant inbox.Lease // each new lease, except for its item and its attempts

	Held          []inbox.Lease // each is replaced by an ack or by another lease
	Acked         []int64
	Put           []inbox.Lease
	States        []inbox.State // they get the version 1, and never expire
	RemovedStates []string

	Wanted       int   // the most items to lease
	RetriesFirst bool  // or else new items go first
	DueSince     int64 // leases that have ended before this are left for a later turn

	// If IsFiltered, only Candidates are leased as new items. They are the items in Judged that pass the
	// filter, ascending. Content is that of the snapshot: see [ContentIdentifier].
	IsFiltered bool
	Candidates []int64
	Judged     inbox.Span
	Content    any

	Release *OptimisticPublish // optional; it runs first, whatever becomes of the turn
}

// TurnOutcome is the result of an [OptimisticTurn].
type TurnOutcome struct {
	Release PublishOutcome
	Tried   bool // the request was sent
	Stored  bool
	Leases  []inbox.Lease
	Items   []inbox.Item // one for each lease

	Recovered     bool  // the answer was lost, so the fields below are unknown
	Retries       int   // how many of the leases are retries
	Before, After int64 // the subscription's position
	HasDue        bool  // scheduled messages of the queue are due
}
