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
//
// # Choosing a store
//
// tundish.Open chooses a store for you. To choose one in code, open it, pass it to app.New, and close it when you are
// done. These packages are in the folder adapters, as are jq and payload, which app.New needs too.
//
//	package       opens its store with
//	sqlite_cgo    sqlitecgo.Open(ctx, path, sqlitecgo.Options{Expressions: jq.New()})
//	sqlite_wasm   sqlitewasm.Open(ctx, path, sqlitewasm.Options{Expressions: jq.New()})
//	postgres      postgres.Open(url)
//	memory        memory.New().Open()
//
// Such an inbox reads no configuration. To get Cancel, PublishEvery and Outbox, write &tundish.Inbox{Inbox: chosen}.
// That can publish in your transaction only on an unwrapped PostgreSQL store.
//
// # What a store must hold
//
// A store returns each value byte for byte, and compares names bytewise. It must not decode and encode JSON.
//
//	value                                                   up to
//	a payload                                               16 MiB
//	the name of a queue, a key, a dedupe id                 255 bytes of UTF-8
//	the name of a subscription or a subscriber              64 bytes
//	the note of an ack                                      4096 bytes
//	the name of a state; its data                           1024 bytes; 1 MiB
//	a workspace, a session, a user, a client's message id   255 bytes of UTF-8
//	the text of a prompt; its model; its last error         100 KiB; 16 KiB; 1 KiB
//	a filter, a template, a filter's last error             any length
//	ids, counts and times                                   64 bits
//
// # Which feature needs which port
//
// [Store] is enough to publish, schedule, subscribe, pull, consume, retry and cancel. The other ports are optional,
// and porttest skips the tests of those that a store lacks. They are found by type assertion, either on the store or
// on the Reader and Writer of its transactions. An error in this table has code Unsupported, and names its remedy.
//
//	port            of the        without it
//	StateReader,    transaction   PublishEvery, SetPaused and CommitState return an error, as does an Import
//	StateWriter                   of limits or pauses. Failed jobs and dead letters have no errors. A publish
//	                              ignores the higher retention limits of other publishers, and so removes
//	                              items that those would keep. The first state that is lost is logged.
//	Finder          transaction   Search, Conversation, OpenMail and Blocking return an error.
//	AckRemover      transaction   Reopen returns an error.
//	Archive         store         Export and Import return an error.
//	Maintenance     store         Backup, Restore and Vacuum return an error. Purge and Delete remove their
//	                              rows, but cannot erase them from the files of your own store.
//	Outbox          store         Inbox.Outbox returns an error, and Overview shows no prompts.
//	Clocked         store         Each process uses its own clock for leases and schedules.
//	Operated        store         The store is not treated as a server.
//	Watched         store         Commands that wait poll the store.
//	Content()       transaction   A pull does not notice a restore while it runs.
//	Version()       transaction   Inbox.Version returns nil, and waiting costs more.
//	not exported    transaction   OrderByKey returns an error. On your own store, JobByKey compares whole
//	                              seconds, and in doubt prefers an item to a scheduled message.
//
// Content and Version are methods that return (any, error). The ports that are not exported exist only in this
// module's stores. [BulkReader], [BulkWriter], [BindingPairReader], [EndedLeaseReader] and [SubscribedReader] only add
// speed, as do the optional ports of [Outbox]. Only the command unsend asks whether a transaction is an
// [ArchiveReader], to free a dedupe id.
//
// # Wrapping a store
//
// A wrapper that embeds the interface Store hides the store's optional ports, and one that wraps a Reader or a Writer
// hides those of the transaction. To lose nothing, embed the store's own type, and pass on its transactions
// unchanged. The example of package sqlite_cgo does that.
//
// If View and Update pass on their context, or one derived from it, three things survive any wrapper around one of
// this module's stores. A publish respects the limits of other publishers (RET-5), JobByKey is exact (LIB-11), and
// Purge and Delete erase what they have removed (CARE-4). A wrapper that replaces the context loses those without any
// error, so detach it with [context.WithoutCancel] instead.
package storage

import (
	"context"

	"github.com/tundish-go/tundish/domain"
)

// ErrClosed is returned by every call on a closed store.
var ErrClosed error = &domain.Error{Text: "the store is closed"}

// Store is a database. It is safe for concurrent use. Several stores can use one
// database, even in different processes, and see each other's commits.
//
// A store may also be an [Archive], [Clocked], [Maintenance], [Operated], [Outbox] or [Watched]. Its
// transactions may be a [StateReader], [StateWriter], [Finder] or [AckRemover]. The table in the package's
// overview says which features need these ports, so read it before you write or wrap a store.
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
//
// Its results belong to the caller, who uses them after the transaction has ended. So copy a payload or a string that
// points into memory which the database reuses, as the values of bbolt do. The same holds for the optional ports.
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
