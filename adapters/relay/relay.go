// Package relay lets an application publish within a transaction on its own SQLite database. Each message is stored as
// a row in a table in that database, and is moved to the inbox after the commit (LIB-8). See move.go for why each row
// is published exactly once, and identity.go and follow.go for how a row reaches the right inbox.
//
// This package is not covered by the guides and may change in any release.
package relay

import (
	"context"
	"database/sql"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
)

// Relay connects an application's database to an inbox. It is safe for concurrent use.
type Relay struct {
	table table
	path  string // of the application's database; empty if that is in memory
	inbox *app.Internal
	log   func() *slog.Logger

	insert     *sql.Stmt // insertSQL; nil if it could not be prepared
	lastInsert atomic.Pointer[boundInsert]

	self        atomic.Pointer[standing]
	inboxPath   string // as pathOf returns it
	isTemporary bool   // the inbox ends with a test

	preparing  chan struct{} // a semaphore that admits one call of prepare, and guards preparedID
	preparedID string        // the last identity for which prepare has succeeded
	adoptAgain chan struct{} // signals that the write lock has interrupted adopt

	openedAt   time.Time
	addedAt    atomic.Pointer[time.Time] // nil before the first Add
	watchdog   *watchdog
	warnings   warningTimes
	lastFollow func() // followBeforeClose, with the values of Open's context

	polling chan struct{} // a semaphore that admits one call of Run
	added   chan struct{} // signals that a transaction of this process has added a row

	deleting chan struct{}  // a semaphore that admits one delete of Run
	handover chan movedRows // passes rows from Run to Add
}

// registerTime is how long Open waits for the application's write lock, if it needs that.
const registerTime = 5 * time.Second

// closeTime is how long Close, and the end of a test, wait for either database.
const closeTime = time.Second

// Open creates the tables in db if they do not exist. The inboxPath argument is the path of the inbox's file or the
// address of its server, and the log function returns the current logger. The caller must call Close before it closes
// the inbox.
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
	if inboxPath, err = pathOf(inboxPath); err != nil {
		return nil, err
	}
	identity, name, err := ensureIdentity(ctx, app.InternalOf(in), inboxPath)
	if err != nil {
		return nil, err
	}

	r := &Relay{
		table: t, path: s.path, inbox: app.InternalOf(in), log: log, inboxPath: inboxPath, openedAt: time.Now(),
		preparing: make(chan struct{}, 1), adoptAgain: make(chan struct{}, 1), warnings: warningTimes{byName: map[string]int64{}},
		polling: make(chan struct{}, 1), added: make(chan struct{}, 1),
		deleting: make(chan struct{}, 1), handover: make(chan movedRows),
	}
	r.insert, _ = db.PrepareContext(ctx, insertSQL) // a program may be forbidden to insert; Add reports that
	r.self.Store(&standing{member: member{name: name, Identity: identity}})
	if cleanup, ok := ctx.Value(cleanupKey{}).(*func()); ok {
		r.isTemporary, *cleanup = true, r.discard
	}
	r.inbox.CountOutside(r.countDue)
	r.watchdog = newWatchdog(ctx, r.checkBacklogs)
	r.lastFollow = func() { r.followBeforeClose(ctx) }

	limited, cancel := context.WithTimeout(ctx, registerTime)
	defer cancel()
	_ = r.register(limited) // a program can publish and read without that, and the first move tries again
	r.watchdog.arm(r.checkBacklogs(limited))
	return r, nil
}

// Close stops the background checks. It then checks one last time whether the inbox has been replaced, for example by a
// restore, and if so readdresses the waiting rows (LIB-8.14).
func (r *Relay) Close() {
	defer time.Sleep(interrupterTime) // the driver does not signal the end of its interrupter
	r.watchdog.close()
	r.lastFollow()
	if r.insert == nil {
		return
	}

	// Closing a statement waits for each connection that has it, and a delete may still wait for the lock there.
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		_ = r.insert.Close() // the application may have closed its database
	}()
	select {
	case <-closed:
	case <-time.After(interruptTime):
	}
}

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
