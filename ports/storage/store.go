// Package storage defines the interfaces that a store implements. Start with [Store] in store.go; each
// other file has one role of a store. The types come from domain/inbox and domain/outbox.
//
// A store only keeps facts. It decides no rules, reads no clock, and invents no ids except the next
// number of a sequence. A server can report its time, though: see [Clocked]. Our PostgreSQL store also
// repeats some rules in SQL, to save round trips (docs/decisions/0030-postgresql.md). The tests in
// ports/porttest check every store against the comments in this package.
//
// Errors are *domain.Error values with a fitting code (Busy, Full, ReadOnly, Corrupt, …). If a context
// has ended, they wrap its cause. The inbox's times are whole Unix seconds, and the outbox's have
// milliseconds. Slices have the order that the method's comment describes. If nothing is found, the
// result is empty, and there is no error.
package storage

import (
	"context"

	"github.com/tundish-go/tundish/domain"
)

// ErrClosed is returned by every call on a closed store.
var ErrClosed error = &domain.Error{Text: "the store is closed"}

// Store is a database. It is safe for concurrent use. Several stores can use one
// database, also in different processes, and see each other's commits.
//
// Optional ports are found by type assertion, so a wrapper must forward those that it wraps:
//   - of a store: [Archive], [Clocked], [Maintenance], [Operated], [Outbox] and [Watched];
//   - of a transaction: [StateReader] and [StateWriter], or else the errors of failed attempts are
//     lost;
//   - [Finder] and [AckRemover], or else their use cases return code Unsupported;
//   - Content() (any, error), or else a pull does not notice a restore while it runs;
//   - for speed: [BulkReader], [BulkWriter], [BindingPairReader], [EndedLeaseReader],
//     [SubscribedReader], and Version() (any, error), without which app.Inbox.Version returns nil.
//
// If a wrapper hides the states of one of this module's stores, a publish still respects the limits
// of other owners (RET-5), provided that Update passes on its context or one derived from it. Only then
// does JobByKey know that a message is newer than a scheduled one with its key (LIB-11.2).
type Store interface {
	// View runs fn on a consistent snapshot. If there is no database yet, fn sees an
	// empty one, and nothing is created (CMD-5).
	View(ctx context.Context, fn func(Reader) error) error
	// Update waits for the write lock, runs fn exactly once, and commits if fn returns
	// nil. It rolls back if fn fails or panics, or if ctx has ended by then. A failed
	// commit is returned and never retried. After Update has returned nil, the change
	// survives a power cut. The wait for the lock ends with ctx, or after five seconds
	// with code Busy (STO-1).
	Update(ctx context.Context, fn func(Writer) error) error
	// Check looks for damage, for unreadable rows, and for subscriptions whose stored rules cannot
	// be used. It describes each problem in one line that names the row. An empty result means that
	// the database is fine (STO-5).
	Check(ctx context.Context) ([]string, error)
	// Close frees the resources of the store. No other call may run at that time. Later
	// calls return ErrClosed.
	Close() error
}

// Reader reads a snapshot. It can only be used inside fn, by one goroutine.
type Reader interface {
	ItemReader
	QueueCounter
	SubscriptionReader
	BindingReader
	ClaimReader
	PublishReader
	SurveyReader
}

// Writer reads and changes the database in a write transaction. Its reads see its own changes.
type Writer interface {
	Reader
	ItemWriter
	SubscriptionWriter
	BindingWriter
	ClaimWriter
	LeaseWriter
	PublishWriter
}
