package private

import (
	"context"
	"log/slog"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/jobs"
	"github.com/tundish-go/tundish/internal/domain/progress"
	"github.com/tundish-go/tundish/internal/domain/tracking"
	"github.com/tundish-go/tundish/internal/domain/worker"
	"github.com/tundish-go/tundish/ports/storage"
)

// Inbox is what an app.Inbox offers to our other packages. The type parameters stand for the types
// of the same names in package app, which imports this one.
type Inbox[StateChange, Job, Subscribed any] interface {
	Subscriptions[Subscribed]
	LostMail

	// Store returns the store that was given to app.New.
	Store() storage.Store
	// Log returns the logger that was given to app.New, or else the default.
	Log() *slog.Logger
	// Time reads the inbox's clock. That of a server returns the zero time before the first transaction.
	Time() time.Time

	// NewestMail returns the id of the newest message to any of the names, or 0. It reads no item.
	NewestMail(ctx context.Context, names []string) (int64, error)

	// SettledQuestions returns those of the messages whose senders do not wait for an answer, including any that are
	// gone. waits is as for [app.Inbox.Ask].
	SettledQuestions(ctx context.Context, ids []int64, waits func(inbox.Question) bool) ([]int64, error)

	// SendPrompt stores the outbox's entry with the given id as a message, unless the mailbox has got it
	// before. If nobody has ever used the name to, the error has code NotFound (OUT-21).
	SendPrompt(ctx context.Context, id, to string, m inbox.Message) error

	// ReleaseMail turns the due scheduled messages to a name into items, as its pull would. If none is due,
	// it takes no lock.
	ReleaseMail(ctx context.Context, name string) error

	// ReviewJobs calls review with what is stored about each of a session's jobs. If that returns leases, it calls
	// review again under the write lock, and stores those. now is the inbox's Unix second (JOB-2).
	ReviewJobs(ctx context.Context, held []jobs.Job, review func(claims []jobs.Claim, now int64) []inbox.Lease) error

	// CountJobs counts the jobs of those of the subscriptions that exist, on one snapshot. Each count reads about
	// limit rows at most (JOB-5).
	CountJobs(ctx context.Context, subscriptions []string, limit int) (map[string]progress.Counts, error)
	// HasOpenJobs returns [progress.Counts.HasOpen] for a subscription, usually from a few rows.
	HasOpenJobs(ctx context.Context, subscription string) (hasOpen, exists bool, err error)
	// ReportIfFinished updates the [progress.Ledger] of a subscription that has no open job. isNew says that this
	// call has added a report. It takes no lock unless a job has ended since the last update (JOB-6).
	ReportIfFinished(ctx context.Context, subscription string) (isNew bool, err error)
	// CancelJobs removes unfinished jobs in one transaction, unless approve returns an error. It calls approve on a
	// snapshot, and again under the write lock (JOB-7).
	CancelJobs(ctx context.Context, items []int64, approve func([]progress.Target) error) ([]progress.Target, error)

	// CreateSubscription creates a subscription and binds the subscriber, unless the name is in use. Like Consume,
	// it logs a warning if the new subscription gets items that another has finished (WORK-1.1). One whose queue has
	// never had an item is moved to the queue of the rules, and keeps its other rules (WORK-1.4).
	CreateSubscription(ctx context.Context, name, subscriber string, rules inbox.Rules, log *slog.Logger) (movedFrom string, err error)
	TaskFiles

	// Expect makes the consumers of a queue look for a message that a caller's transaction is about to
	// commit (LIB-4.3).
	Expect(queue string)

	// DueMessages counts the due messages in the queues of the subscriptions of some subscribers, sorted by queue. Unless
	// subscription is empty, it takes only the subscriptions that are called so.
	DueMessages(ctx context.Context, subscribers []string, subscription string) ([]DueTotal, error)
	// ForgetDedupe frees the dedupe id with which a message was sent, if there is one. A prompt of the outbox keeps
	// its id, so that no worker sends it again.
	ForgetDedupe(ctx context.Context, message inbox.Item) error
	// DeleteUnusedMailbox deletes a mailbox that is empty, and that nobody has ever read. It checks and deletes in one
	// transaction, because a mailbox that is created again does not deliver the messages that its queue already has.
	DeleteUnusedMailbox(ctx context.Context, mailbox string) error

	// ScheduledQueue returns the queue of a scheduled message, or "" if there is no such message.
	ScheduledQueue(ctx context.Context, number int64) (string, error)

	// JobOf describes a message that has not reached the inbox yet.
	JobOf(ctx context.Context, message inbox.Scheduled) (Job, error)

	// Cancel deletes the scheduled messages and the items with a key that have yet to run, in one
	// transaction. If there are none, it takes no lock (LIB-13).
	Cancel(ctx context.Context, queue, key string) (worker.Cancellation, error)

	// PausedSubscriptions returns the names of the subscriptions that are paused, in order (SUB-9).
	PausedSubscriptions(ctx context.Context) ([]string, error)
	// Directory returns the queues, subscriptions and bindings. It counts no backlog.
	Directory(ctx context.Context) (Directory, error)
	// Deliveries says what has become of some items of one queue in the wanted subscriptions, by item.
	// The filters get the time of VIEW-9.6.
	Deliveries(ctx context.Context, items []inbox.Item, wanted func(inbox.Subscription) bool) (map[int64][]tracking.Delivery, error)
	// ExpiringRetries returns the leases on the items for which [tracking.Facts.ExpiresBeforeRetry] holds, in any subscription.
	ExpiringRetries(ctx context.Context, items []int64) ([]inbox.Lease, error)
	// CountLeases counts the items that are running, retrying or dead in a subscription, or wait for their keys.
	CountLeases(ctx context.Context, subscription string) (int64, error)
	// Rehearse runs the expressions of some rules on up to limit of the newest items, for the same time.
	Rehearse(ctx context.Context, rules inbox.Rules, limit int) (Rehearsal, error)

	// CountOutside makes the inbox's figures include the messages that count reports. Call it before the
	// inbox is used.
	CountOutside(count DueCounter)
	// LeaveLimits records the publisher's retention limits for a message that it is about to store in the
	// application's transaction (RET-8). It waits for the inbox only briefly, and logs a failure.
	LeaveLimits(ctx context.Context, queue string)
	// CommitKnownState is app.Inbox.CommitState for a change that withdraws nothing, and whose Data ignores the
	// ids. old is the state on which it is based. A server can store such a change in one round trip.
	CommitKnownState(ctx context.Context, old inbox.State, change StateChange) error
	// Publish commits states together with at least one message, as app.Inbox.CommitState does.
	// But the messages may be for several queues, may be scheduled, and may have expired since their
	// publisher committed them. The caller has validated them. An At of 0 means at once (LIB-8).
	//
	// Of a message for which discards returns true, only the dedupe id is stored. discards may be nil.
	Publish(ctx context.Context, receipts []StateChange, messages []inbox.Scheduled, discards func(inbox.Scheduled) bool) (discarded int, err error)
}

// Directory lists an inbox's queues, subscriptions and bindings.
type Directory struct {
	Queues        []inbox.QueueCount   // those that have items
	Subscriptions []inbox.Subscription // by name
	Bindings      []inbox.Binding
}

// Rehearsal is the result of Rehearse. app.Subscribed describes the fields about likely mistakes.
type Rehearsal struct {
	Trials                     []tracking.Trial // the oldest first
	FilterStray, TemplateStray string
	FilterAssigns              bool
}

// DueCounter counts the due messages that have not reached the inbox yet.
type DueCounter func(context.Context) ([]DueTotal, error)

// InboxOf returns what an *app.Inbox offers. A call with any other type does not compile.
func InboxOf[StateChange, Job, Subscribed any](in offerer[Inbox[StateChange, Job, Subscribed]]) Inbox[StateChange, Job, Subscribed] {
	return *in.offered()
}
