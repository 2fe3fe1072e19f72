package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// oneShotOffer gives package postgres access to execOneShot without an exported name.
type oneShotOffer = private.Offer[oneshot.Func]

// execOneShot implements [oneshot.Func]. It needs an idle connection that is known not to go
// through a connection pooler, and otherwise returns tried = false. Only such a connection can
// prepare the statement. Without that, planning the statement each time would take longer than the
// round trip that is saved.
func (db *DB) execOneShot(ctx context.Context, s oneshot.Statement) (number int64, tried bool, err error) {
	freeSlot, err := db.acquireWriterSlot(ctx, s.Op)
	if err != nil {
		return 0, false, err
	}
	defer freeSlot()
	run := db.checkedRun()
	if contextDone(ctx) || run == "" {
		return 0, false, nil
	}
	conn := db.acquireDirect()
	if conn == nil {
		return 0, false, nil
	}

	begun := db.clock.Now().UnixMicro()
	token := newToken(begun)
	t := &Tx{ctx: ctx, db: db, conn: conn, begun: begun}
	t.queued.Queue("BEGIN ISOLATION LEVEL READ COMMITTED")
	// In another run of the server, the division fails, and the normal path checks the timeline.
	t.queued.Queue("SELECT micros / (run = $5)::int FROM "+db.openingCall("$1, $2, $3, NULL, $4", db.canOpenFast.Load()),
		db.Quoted()+", pg_temp", writerIdleTimeout.Milliseconds(), lockTimeoutFor(ctx).Milliseconds(), db.location.schema+"/"+InboxLock, string(run))
	t.queued.Queue(s.SQL, append([]any{token, len(db.migrations)}, s.Args...)...)
	t.prepareAtOnce = t.queued.Len() // or the server would plan them under the lock, in each period anew
	t.queueCommit(token)

	conn.sendRollback()
	err = t.send(ctx, lockWait+responseTimeout, t.queued.Len()-1, func(results pgx.BatchResults) error {
		var micros int64
		if err := results.QueryRow().Scan(&micros); err != nil {
			return err
		}
		db.setClock(micros)
		return Question{Dest: []any{&number}, Next: func() {}}.readNext(results)
	})
	db.rollbackAndRelease(conn)

	switch {
	case err == nil:
		return number, true, nil
	case hasCode(err, codeLockTimeout):
		return 0, true, db.describeError(ctx, s.Op, err)
	case isStatementError(err), pgconn.SafeToRetry(err): // nothing was stored; the normal path reports a lasting problem
		return 0, true, nil
	}
	number, err = db.resolveOneShot(ctx, s, token, begun)
	return number, true, err
}

// acquireDirect returns the most recently used idle connection if that is known to bypass any
// pooler, and no other caller waits for it. Otherwise it returns nil.
func (db *DB) acquireDirect() *connection {
	db.mu.Lock()
	defer db.mu.Unlock()
	n := len(db.idle)
	if n == 0 || !db.idle[n-1].direct || db.behindPooler.Load() {
		return nil
	}
	freeSlot, ok := db.connections.tryEnter()
	if !ok {
		return nil
	}
	conn := db.idle[n-1]
	conn.freeSlot = freeSlot
	db.idle = db.idle[:n-1]
	return conn
}

// resolveOneShot finds the result of a one-shot statement whose response was lost. It returns 0 if
// nothing was stored. It recognizes the rows that the statement wrote by their xmin, the id of the
// inserting transaction, which equals that of the commit token's row.
func (db *DB) resolveOneShot(ctx context.Context, s oneshot.Statement, token, begun int64) (int64, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), capToDeadline(ctx, connectTimeout))
	defer cancel()
	if err := db.resolveCommit(ctx, token, begun); errors.Is(err, storage.ErrUnknown) {
		return 0, err
	} else if err != nil {
		return 0, nil //nolint:nilerr // it says that nothing was stored
	}
	rows, err := db.runAlone(ctx, fmt.Sprintf("%s AND xmin = (SELECT xmin FROM %s.token WHERE id = %d)", s.RecoverySQL, db.Quoted(), token), 0)
	if err != nil || len(rows) != 1 {
		return 0, db.unknownCommitError()
	}
	return rows[0].Int(0), nil
}
