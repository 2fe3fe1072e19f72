// Package relay lets an application publish in a transaction of its own SQLite database. A message
// becomes a row of one table there, and is moved to the inbox after the commit (LIB-8). move.go
// explains why each row is published once.
package relay

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/private"
)

// Relay connects an application's database to an inbox. It is safe for concurrent use.
type Relay struct {
	table       table
	path        string // of the application's database; empty if that is in memory
	inbox       *app.Inbox
	port        private.Inbox[app.StateChange, app.Job]
	receiptName string
	log         func() *slog.Logger

	polling chan struct{} // a semaphore that admits one call of Run
	added   chan struct{} // signals that a transaction of this process has added a row

	deleting chan struct{}  // a semaphore that admits one delete of Run
	handover chan movedRows // passes rows from Run to Add
}

// Open creates the table in db, unless it exists. inboxPath is the inbox's file, or the address
// of its server. log returns the current logger.
func Open(ctx context.Context, db *sql.DB, in *app.Inbox, inboxPath string, log func() *slog.Logger) (*Relay, error) {
	t := table{db: db}
	path, busyTimeout, err := t.describe(ctx)
	if err != nil {
		return nil, err
	}
	if isSameFile(path, inboxPath) {
		return nil, &domain.Error{Code: domain.Invalid, Text: "Options.AppDB and the inbox are both in " + path, Remedy: "give the inbox a file of its own"}
	}
	if busyTimeout == 0 && db.Stats().MaxOpenConnections != 1 {
		log().WarnContext(ctx, "tundish: Options.AppDB has no busy timeout, so your writes can fail while messages are moved; set one, or call SetMaxOpenConns(1)")
	}
	if err := t.create(ctx); err != nil {
		return nil, err
	}
	if t.inbox, err = ensureInboxName(ctx, in, inboxPath); err != nil {
		return nil, err
	}

	r := &Relay{
		table: t, path: path, inbox: in, port: private.InboxOf(in), log: log,
		receiptName: fmt.Sprintf("tundish-relay/%.8x", sha256.Sum256([]byte(path))),
		polling:     make(chan struct{}, 1), added: make(chan struct{}, 1),
		deleting: make(chan struct{}, 1), handover: make(chan movedRows),
	}
	return r, r.warnOfOtherInbox(ctx)
}

func isSameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// Add validates a message, and stores it in tx, where it may also delete rows that were moved. It needs
// no other connection, and no lock of the inbox.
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
	err = r.table.insert(ctx, tx, row{
		token: fmt.Sprintf("%x-%s", now, rand.Text()), // the time keeps the inbox's index of dedupe ids in order
		queue: m.Queue, key: prepared.Key, releaseAt: m.Release.From(now), expiresAt: prepared.ExpiresAt,
		payload: m.Payload, // as it was given, since its canonical form may exceed the limit that the move checks again
	})
	if err != nil {
		return err
	}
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

// JobByKey is [app.Inbox.JobByKey], but also finds a message that has not been moved yet. It writes
// nothing. It reads the table before the inbox's items, so that a concurrent move cannot hide the message.
func (r *Relay) JobByKey(ctx context.Context, queue, key string) (app.Job, error) {
	receipt, err := r.inbox.State(ctx, r.receiptName)
	if err != nil {
		return app.Job{}, err
	}
	newest, found, err := r.table.newestWithKey(ctx, queue, key)
	if err != nil {
		return app.Job{}, err
	}
	if !found || slices.Contains(tokensIn(receipt), newest.token) {
		return r.inbox.JobByKey(ctx, queue, key)
	}
	message, err := r.messageOf(ctx, newest)
	if err != nil {
		return app.Job{}, err
	}
	return r.port.JobOf(ctx, message)
}
