package storage

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/retention"
)

// An optimistic request lets a server do in one round trip what a transaction would do in several, so
// that no lock is held meanwhile (PG-6.6). Package app computes each value. The server applies them if
// the request's conditions hold, and otherwise changes nothing. Then app runs a regular transaction.

// OptimisticPublish is a request to turn the due messages of some queues into items, to store new messages,
// and to apply the queues' limits. Its conditions, at Now, are:
//   - the States are as given, and no delay has begun by a wrong clock;
//   - the limits would park no item, drop none, and remove no dead letter with a warning;
//   - in no queue that gets due messages are all of the new items duplicates.
type OptimisticPublish struct {
	Now    int64
	Queues []QueuePublish // at least one, and exactly one if there are no messages
	// States are those from which the request was computed. The version 0 means that one does not exist.
	States []inbox.State
	// Changed replaces some of States, unless there are neither new nor due messages.
	Changed []inbox.State
	// Patience limits the wait for the lock, unless it is 0. After that, nothing is stored, and there is no error.
	Patience time.Duration
}

// QueuePublish is one queue's part of an [OptimisticPublish].
type QueuePublish struct {
	Queue    string
	Messages []Message // may be empty
	// ReleaseBytes ends the release once the payloads have reached it. With 0, the server refuses the request
	// if any message is due.
	ReleaseBytes int
	retention.Bounds
}

// Message is a new message of an [OptimisticPublish]. With an At of 0, it becomes an item at once.
type Message struct {
	inbox.Scheduled
	RenewsDedupe bool // a duplicate restarts the period for which its dedupe id is remembered
}

// PublishOutcome is the result of an [OptimisticPublish].
type PublishOutcome struct {
	Tried  bool          // the request has taken the lock
	Stored bool          // its conditions held
	States []inbox.State // the present states, if they differ from those of the request

	Messages []MessageOutcome // one for each message, queue after queue
	Queues   []QueueOutcome   // one for each queue; nil if the answer was lost
}

// Released returns how many due messages have become items.
func (o PublishOutcome) Released() (n int) {
	for _, queue := range o.Queues {
		n += queue.Released
	}
	return n
}

// MessageOutcome has the fields of app.Published.
type MessageOutcome struct {
	ID        int64
	Scheduled int64
	Duplicate bool
}

// QueueOutcome says what an [OptimisticPublish] has done to a queue.
type QueueOutcome struct {
	Released int
	Left     int64 // the number of its items afterward; 0 if none was added

	// The other fields are zero unless a limit had something to do.
	Subscribed bool
	Removed    int // by the count limit
	Step       retention.Step
}

// Prospect has the facts that decide whether a turn of a consumer without a filter would find something to do.
type Prospect struct {
	Position  int64 // of the subscription
	HasReport bool  // counts are unreported
	HasDue    bool  // scheduled messages of the queue are due
	HasNew    bool  // the queue has had items after Position
	HasRetry  bool  // a lease has ended; it is read only without HasNew
	IsPaused  bool  // a store need not read it without HasNew or HasRetry
}

// OptimisticTurn is a request to store a consumer's results and renewals, and to lease items. Its
// conditions, at Grant.Granted, are:
//   - the subscription has the Rules, the subscriber is bound to it, and the Held leases are unchanged;
//   - if items are wanted, no counts are unreported, and no lease must be parked or has a wrong time;
//   - none of the chosen items has expired or is claimed.
type OptimisticTurn struct {
	Rules inbox.Rules
	Grant inbox.Lease // each new lease, except for its item and its attempts

	Held     []inbox.Lease // each is replaced by an ack or by another lease
	Acked    []int64
	Notes    []string // one for each of Acked, or nil if none has a note
	Put      []inbox.Lease
	Failures []inbox.Failure // for [FailureWriter.AddFailure]; they belong to different items of Held, and have no Number

	Wanted       int   // the most items to lease
	RetriesFirst bool  // or else new items go first
	DueSince     int64 // leases that have ended before this are left for a later turn

	// If IsFiltered, only Candidates are leased as new items. They are the items in Judged that pass the
	// filter, ascending. Content is that of the snapshot: see [Reader.Content].
	IsFiltered bool
	Candidates []int64
	Judged     inbox.Span
	Content    any

	Release *OptimisticPublish // optional; it runs first, whatever becomes of the turn
}

// TurnOutcome is the result of an [OptimisticTurn].
type TurnOutcome struct {
	Release PublishOutcome
	Tried   bool // the request has taken the lock
	Stored  bool
	Leases  []inbox.Lease
	Items   []inbox.Item // one for each lease; some may lack their keys and payloads: see [Shortcuts.ReadContents]

	Recovered     bool  // the answer was lost, so the fields below are unknown
	HasMore       bool  // under order by key, the next turn may find items although this one has left workers free
	Retries       int   // how many of the leases are retries
	Before, After int64 // the subscription's position
	HasDue        bool  // scheduled messages of the queue are due
}
