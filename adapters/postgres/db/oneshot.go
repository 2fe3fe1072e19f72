package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports/storage"
)

type shooter = private.Offer[oneshot.Func]

// shoot runs a shot if a connection can prepare it: to plan it each time would take longer than a
// second round trip.
func (db *DB) shoot(ctx context.Context, s oneshot.Shot) (number int64, tried bool, err error) {
	if err := db.enter(ctx, s.Op); err != nil {
		return 0, false, err
	}
	defer func() { <-db.writers }()
	if over(ctx) {
		return 0, false, nil
	}
	l := db.takeDirect()
	if l == nil {
		return 0, false, nil
	}
	begun := db.clock.Now().UnixMicro()
	t, token := &Tx{ctx: ctx, db: db, link: l, begun: begun}, newToken(begun)
	t.later.Queue("BEGIN ISOLATION LEVEL READ COMMITTED")
	t.later.Queue("SELECT micros FROM "+db.Quoted()+".opening($1, $2, $3, NULL, $4)",
		db.Quoted()+", pg_temp", writerIdle.Milliseconds(), lockTimeoutFor(ctx).Milliseconds(), db.at.schema+"/"+InboxLock)
	t.later.Queue(s.SQL, append([]any{token, len(db.migrations)}, s.Args...)...)
	t.queueCommit(token)
	l.sendRollback()
	err = t.send(ctx, lockWait+silence, t.later.Len()-1, func(results pgx.BatchResults) error {
		var micros int64
		if err := results.QueryRow().Scan(&micros); err != nil {
			return err
		}
		db.setClock(micros)
		return Question{Dest: []any{&number}, Next: func() {}}.readNext(results)
	})
	db.end(l)
	switch {
	case err == nil:
		return number, true, nil
	case hasCode(err, lockTimeout):
		return 0, true, db.fail(ctx, s.Op, err)
	case answered(err), pgconn.SafeToRetry(err): // the usual way describes the problem, if it lasts
		return 0, true, nil
	}
	number, err = db.recoverShot(ctx, s, token, begun)
	return number, true, err
}

// takeDirect returns the newest free connection, if no pooler stands between.
func (db *DB) takeDirect() *link {
	db.mu.Lock()
	defer db.mu.Unlock()
	n := len(db.idle)
	if n == 0 || !db.idle[n-1].direct || db.pooled.Load() {
		return nil
	}
	l := db.idle[n-1]
	db.idle = db.idle[:n-1]
	return l
}

// recoverShot settles a shot whose answer is missing. Its rows have the same xmin as its token.
func (db *DB) recoverShot(ctx context.Context, s oneshot.Shot, token, begun int64) (int64, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), within(ctx, connectTimeout))
	defer cancel()
	if err := db.settle(ctx, token, begun); errors.Is(err, storage.ErrUnknown) {
		return 0, err
	} else if err != nil {
		return 0, nil //nolint:nilerr // it says that nothing was stored
	}
	rows, err := db.runAlone(ctx, fmt.Sprintf("%s AND xmin = (SELECT xmin FROM %s.token WHERE id = %d)", s.Again, db.Quoted(), token), 0)
	if err != nil || len(rows) != 1 {
		return 0, db.unknown()
	}
	return rows[0].Int(0), nil
}
