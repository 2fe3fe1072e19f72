// Package relay lets an application publish in a transaction of its own SQLite database. A message
// becomes a row of one table there, and is moved to the inbox after the commit (LIB-8). move.go
// explains why each row is published once, and identity.go how it finds its own inbox.
package relay

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/adoption"
	"github.com/tundish-go/tundish/internal/private"
)

// Relay connects an application's database to an inbox. It is safe for concurrent use.
type Relay struct {
	table table
	path  string // of the application's database; empty if that is in memory
	inbox *app.Inbox
	port  private.Inbox[app.StateChange, app.Job]
	log   func() *slog.Logger

	self   adoption.Identity
	member atomic.Pointer[member] // has only a name until register has succeeded

	preparing  chan struct{} // a semaphore that admits one call of prepare, and guards isPrepared
	isPrepared bool

	openedAt time.Time
	watchdog *watchdog
	warnings warningTimes

	polling chan struct{} // a semaphore that admits one call of Run
	added   chan struct{} // signals that a transaction of this process has added a row

	deleting chan struct{}  // a semaphore that admits one delete of Run
	handover chan movedRows // passes rows from Run to Add
}

// registerTime is how long Open waits for the application's write lock, if it needs that.
const registerTime = 5 * time.Second

// Open creates the tables in db, unless they exist. inboxPath is the inbox's file, or the address
// of its server. log returns the current logger. The caller must call Close before it closes the inbox.
func Open(ctx context.Context, db *sql.DB, in *app.Inbox, inboxPath string, log func() *slog.Logger) (*Relay, error) {
	t := table{db}
	s, err := t.describe(ctx)
	if err != nil {
		return nil, err
	}
	if isSameFile(s.path, inboxPath) {
		return nil, &domain.Error{Code: domain.Invalid, Text: "Options.AppDB and the inbox are both in " + s.path, Remedy: "give the inbox a file of its own"}
	}
	if db.Stats().MaxOpenConnections != 1 {
		s.warnOfSecondConnection(ctx, log())
	}
	if err := t.create(ctx); err != nil {
		return nil, err
	}
	self, name, err := ensureIdentity(ctx, in, inboxPath)
	if err != nil {
		return nil, err
	}

	r := &Relay{
		table: t, path: s.path, inbox: in, port: private.InboxOf(in), log: log, self: self, openedAt: time.Now(),
		preparing: make(chan struct{}, 1), warnings: warningTimes{byName: map[string]int64{}},
		polling: make(chan struct{}, 1), added: make(chan struct{}, 1),
		deleting: make(chan struct{}, 1), handover: make(chan movedRows),
	}
	r.member.Store(&member{name: name})
	r.port.CountOutside(r.countDue)
	r.watchdog = newWatchdog(ctx, r.checkBacklogs)

	ctx, cancel := context.WithTimeout(ctx, registerTime)
	defer cancel()
	_ = r.register(ctx) // a program can publish and read without that, and the first move tries again
	r.watchdog.arm(r.checkBacklogs(ctx))
	return r, nil
}

// Close ends the checks that run in the background.
func (r *Relay) Close() { r.watchdog.close() }

// warnOfSecondConnection names what goes wrong once the relay uses a connection beside the
// application's (LIB-8.12).
func (s settings) warnOfSecondConnection(ctx context.Context, log *slog.Logger) {
	switch {
	case s.path == "":
		log.WarnContext(ctx, "tundish: Options.AppDB is in memory, so a second connection finds your tables missing or locked; call SetMaxOpenConns(1), or use a file")
	case s.busyTimeoutMillis == 0:
		log.WarnContext(ctx, "tundish: Options.AppDB has no busy timeout, so your writes can fail while messages are moved; set one, or call SetMaxOpenConns(1)")
	}
	if s.readsUncommitted {
		log.WarnContext(ctx, "tundish: Options.AppDB has read_uncommitted, so with cache=shared, messages that you roll back are delivered; turn one of them off")
	}
}

func isSameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// Add validates a message, and stores it in tx, where it may also delete rows that were moved. It needs
// no other connection of the application's database, and succeeds without the inbox's lock.
func (r *Relay) Add(ctx context.Context, tx *sql.Tx, m app.Message) error {
	draft, err := r.inbox.Prepare(ctx, m)
	if err != nil {
		return err
	}
	now, err := r.inbox.Now(ctx)
	if err != nil {
		return err
	}
	prepared := draft.Scheduled(now)
	if prepared.Dedupe != "" {
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the dedupe id %q cannot be used in your transaction", prepared.Dedupe), Remedy: "use a unique key in your own table",
		}
	}

	r.port.LeaveLimits(ctx, m.Queue)

	// If a write is interrupted, SQLite rolls back all of tx, and each later statement commits by itself.
	// A driver may also report the cancellation after it has stored the row (LIB-8.8).
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)

	if err := r.checkDatabase(ctx, tx); err != nil {
		return err
	}
	if err := r.takeOverDelete(ctx, tx); err != nil {
		return err
	}
	err = insertRow(ctx, tx, r.member.Load().name, row{
		token: newToken(now), queue: m.Queue, key: prepared.Key, releaseAt: m.Release.From(now), expiresAt: prepared.ExpiresAt,
		payload: m.Payload, // as it was given, since its canonical form may exceed the limit that the move checks again
	})
	if err != nil {
		return err
	}
	r.watchdog.arm(ownRowsInterval)
	select {
	case r.added <- struct{}{}:
	default:
	}
	return nil
}

// checkDatabase refuses a transaction of another database. That may have the table too, but nobody
// would move a row from there to this inbox. Two databases in memory look alike (LIB-8.7).
func (r *Relay) checkDatabase(ctx context.Context, tx *sql.Tx) error {
	path, err := databaseOf(ctx, tx)
	if err != nil || path == r.path || isSameFile(path, r.path) {
		return err
	}
	return &domain.Error{
		Code:   domain.Invalid,
		Text:   fmt.Sprintf("your transaction is in %s, but Options.AppDB is in %s", cmp.Or(path, "memory"), cmp.Or(r.path, "memory")),
		Remedy: "publish with an Inbox whose AppDB is the transaction's database",
	}
}
