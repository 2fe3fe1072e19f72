package relay

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Add validates a message and stores it in tx. It may also use tx to delete rows that have already been moved to the
// inbox. It needs neither a second connection to the application's database nor the inbox's lock.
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
	if m.Release == (inbox.When{}) {
		prepared.At = 0 // the move makes it an item at once
	}
	if prepared.Dedupe != "" {
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the dedupe id %q cannot be used in your transaction", prepared.Dedupe), Remedy: "use a unique key in your own table",
		}
	}

	r.inbox.LeaveLimits(ctx, m.Queue)

	// If a write is interrupted, SQLite rolls back all of tx, and each later statement commits by itself.
	// A driver may also report the cancellation after it has stored the row (LIB-8.8).
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)

	insert, err := r.insertFor(ctx, tx)
	if err != nil {
		return err
	}
	if err := r.takeOverDelete(ctx, tx); err != nil {
		return err
	}
	err = insertRow(ctx, insert, r.self.Load().name, row{
		token: newToken(now), queue: m.Queue, key: prepared.Key, releaseAt: prepared.At, expiresAt: prepared.ExpiresAt,
		payload: m.Payload, // as it was given, since its canonical form may exceed the limit that the move checks again
	})
	if err != nil {
		return cmp.Or(checkNotDone(ctx, tx), err)
	}
	r.addedAt.Store(new(time.Now()))
	r.watchdog.arm(ownRowsInterval)
	trySignal(r.added)
	return nil
}

// boundInsert is insertSQL as a statement of one transaction, which closes it.
type boundInsert struct {
	tx        *sql.Tx
	statement *sql.Stmt
}

// insertFor returns insertSQL for tx. Only a transaction of AppDB's own pool can take over the prepared
// statement, so that also shows that tx is in the right database.
func (r *Relay) insertFor(ctx context.Context, tx *sql.Tx) (statement *sql.Stmt, err error) {
	if last := r.lastInsert.Load(); last != nil && last.tx == tx {
		return last.statement, nil
	}
	isOwnPool := r.insert != nil && tx.StmtContext(ctx, r.insert).Close() == nil //nolint:sqlclosecheck // Close returns the error of StmtContext
	if isOwnPool {
		statement = tx.StmtContext(ctx, r.insert)
	} else {
		if err := r.checkDatabase(ctx, tx); err != nil {
			return nil, err
		}
		if statement, err = tx.PrepareContext(ctx, insertSQL); err != nil {
			return nil, wrapTransactionError(err)
		}
	}
	r.lastInsert.Store(&boundInsert{tx, statement})
	return statement, nil
}

// checkNotDone returns an error with [sql.ErrTxDone] if tx has ended. Its statements say only that they are closed.
func checkNotDone(ctx context.Context, tx *sql.Tx) error {
	if _, err := databaseOf(ctx, tx); errors.Is(err, sql.ErrTxDone) {
		return err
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
