package storage

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/retention"
)

// An optimistic request lets a server do in one round trip what a transaction would do in several, so
// that no lock is held meanwhile (PG-6.6). Package app computes each value. The server applies them if
// the request's conditions hold, and otherwise changes nothing. Then app runs a regular transaction.

// OptimisticPublish is a request to turn the due messages of some queues into items, to store new messages, and to
// apply the queues' limits. The server applies it only if all of the following are true at Now:
//   - the stored states match States, and no delay was started by an incorrect clock;
//   - applying the limits would not park or drop any item, or remove a dead letter with a warning;
//   - in each queue that receives due messages, the new items are not all duplicates;
//   - no new message with a key would overtake one that is due and was stored without the lock (LIB-18.8).
type OptimisticPublish struct {
	Now    int64
	Queues []QueuePublish // at least one, and exactly one if there are no messages
	// States are the states from which the request was computed. Version 0 means that a state does not exist.
	States []inbox.State
	// Changed replaces some of States, but only if there is at least one new or due message.
	Changed []inbox.State
	// Patience limits the wait for the lock, unless it is 0. If the wait times out, nothing is stored and no error is
	// returned.
	Patience time.Duration
}

// QueuePublish is one queue's part of an [OptimisticPublish].
type QueuePublish struct {
	Queue    string
	Messages []Message // may be empty
	// ReleaseBytes stops the release of due messages once their payloads reach this size. If it is 0, the server
	// rejects the request if any message is due.
	ReleaseBytes int
	retention.Bounds
}

// Message is a new message in an [OptimisticPublish]. If At is 0, it becomes an item immediately.
type Message struct {
	inbox.Scheduled
	RenewsDedupe bool // a duplicate restarts the period for which its dedupe id is remembered
}

// PublishOutcome is the result of an [OptimisticPublish].
type PublishOutcome struct {
	Tried  bool          // the request acquired the lock
	Stored bool          // the request's conditions were met
	States []inbox.State // the current states, if they differ from those in the request

	Messages []MessageOutcome // one per message, grouped by queue in request order
	Queues   []QueueOutcome   // one per queue; nil if the response was lost
}

// Released returns how many due messages became items.
func (o PublishOutcome) Released() (n int) {
	for _, queue := range o.Queues {
		n += queue.Released
	}
	return n
}

// MessageOutcome has the same fields as app.Published.
type MessageOutcome struct {
	ID        int64
	Scheduled int64
	Duplicate bool
}

// QueueOutcome describes what an [OptimisticPublish] did to a queue.
type QueueOutcome struct {
	Released int
	Left     int64 // number of items left in the queue; 0 if none was added

	// The remaining fields are zero unless a retention limit applied.
	Subscribed bool
	Removed    int // number of items removed by the count limit
	Step       retention.Step
}

// Prospect holds the facts that determine whether a consumer without a filter would find work on its next turn.
type Prospect struct {
	Position  int64 // the subscription's position
	HasReport bool  // there are unreported counts
	HasDue    bool  // the queue has scheduled messages that are due
	HasNew    bool  // the queue has had items after Position
	HasRetry  bool  // a lease has expired; read only if HasNew is false
	IsPaused  bool  // a store may leave this unset unless HasNew or HasRetry is true
}

// OptimisticTurn is a request to store a consumer's results and renewals, and to lease items. The server applies it
// only if all of the following are true at Grant.Granted:
//   - the subscription's rules match Rules, the subscriber is still subscribed, and the leases in Held are unchanged;
//   - if items are wanted, there are no unreported counts, and no lease needs parking or has an incorrect time;
//   - none of the chosen items has expired or is claimed.
type OptimisticTurn struct {
	Rules inbox.Rules
	Grant inbox.Lease // template for each new lease, except for its item and attempts

	Held     []inbox.Lease // each is replaced by an ack or by another lease
	Acked    []int64
	Notes    []string // one for each item in Acked, or nil if there are no notes
	Put      []inbox.Lease
	Failures []inbox.Failure // for [FailureWriter.AddFailure]; at most one per item in Held, with Number unset

	Wanted       int   // maximum number of items to lease
	RetriesFirst bool  // if false, new items go first
	DueSince     int64 // leases that expired before this are left for a later turn

	// If IsFiltered is set, only Candidates are leased as new items. Candidates lists the items in Judged that pass the
	// filter, in ascending order. Content is the value of [Reader.Content] in the snapshot in which they were checked.
	IsFiltered bool
	Candidates []int64
	Judged     inbox.Span
	Content    any

	Release *OptimisticPublish // optional; runs first, regardless of the turn's outcome
}

// TurnOutcome is the result of an [OptimisticTurn].
type TurnOutcome struct {
	Release PublishOutcome
	Tried   bool // the request acquired the lock
	Stored  bool
	Leases  []inbox.Lease
	Items   []inbox.Item // one per lease; some may lack keys and payloads (see [Shortcuts.ReadContents])

	Recovered     bool  // the response was lost, so the fields below are unknown
	HasMore       bool  // with OrderByKey, the next turn may find items even though this one left workers idle
	Retries       int   // how many of the leases are retries
	Before, After int64 // the subscription's position before and after the turn
	HasDue        bool  // the queue has scheduled messages that are due
}
