package db

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/domain"
)

const (
	// lockWait is how long a transaction waits for its locks (STO-1).
	lockWait = 5 * time.Second
	// lockWaitMargin is how long before the end of a context the server gives up the wait, so that
	// its answer comes in time.
	lockWaitMargin = 40 * time.Millisecond
	// lockClass is the first number of all advisory locks of tundish: "tund" in hexadecimal.
	lockClass = "1953853028"
)

// errOutdated says that the tables are those of an older version.
var errOutdated = errors.New("the schema is outdated")

// begin starts a transaction in one round trip (PG-2). It returns nil if there is no schema
// with our tables. Those of an older version are brought up to date. If the server has taken
// the locks away before fn could begin, it waits for them again.
func (db *DB) begin(ctx context.Context, p Purpose) (t *Tx, err error) {
	created := false // somebody has created the tables after the first attempt
	for begun := time.Now(); ; {
		if contextDone(ctx) {
			return nil, db.deadlineError(ctx, p.Op)
		}
		var waitedLong bool
		t, waitedLong, err = db.tryBegin(ctx, p)
		if isMissingObject(err) && !created {
			if created, err = db.Exists(ctx); err != nil || !created {
				return nil, err
			}
			if err = db.awaitTables(ctx); err != nil {
				return nil, err
			}
			continue
		}
		if errors.Is(err, errOutdated) {
			if err = db.migrate(ctx); err != nil {
				return nil, err
			}
			continue
		}
		if err != nil || !waitedLong {
			return t, db.describeError(ctx, p.Op, err)
		}
		if err = t.restoreIdleTimeout(); err == nil {
			return t, nil
		}
		t.release()
		if time.Since(begun) > lockWait {
			return nil, db.describeError(ctx, p.Op, err)
		}
	}
}

// tryBegin is begin without a second attempt. Suspect says that the server has waited for
// the locks so long that it does not trust this process to live.
func (db *DB) tryBegin(ctx context.Context, p Purpose) (t *Tx, waitedLong bool, err error) {
	var plain bool
	conn, results, err := db.startWith(ctx, func(conn *connection) (string, []Question) {
		if plain = p.Plain != "" && !conn.used && !conn.distant(); plain {
			return db.plainOpeningSQL(p), nil
		}
		sql, ahead := db.openingSQL(ctx, p), []Question(nil)
		if p.Ahead != nil {
			ahead = p.Ahead()
		}
		for _, q := range ahead {
			sql += "; " + q.SQL
		}
		return sql, ahead
	})
	if conn == nil {
		return nil, false, db.describeError(ctx, p.Op, err)
	}
	if err != nil {
		db.rollbackAndRelease(conn)
		if isMissingObject(err) {
			return nil, false, err
		}
		return nil, false, db.describeError(ctx, p.Op, err)
	}
	t = &Tx{ctx: ctx, db: db, conn: conn, op: p.Op, plain: plain}
	return t.verifyOpening(results, p)
}

// openingStatements is how many statements [DB.opening] has, if there are facts.
const openingStatements = 3

// openingSQL returns the statements that begin a transaction. The facts are a statement of their
// own: in the one that waits for the locks, they would be as old as the wait.
func (db *DB) openingSQL(ctx context.Context, p Purpose) string {
	begin, idle, wait := "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", readerIdleTimeout, time.Duration(0)
	if p.Writes {
		begin, idle, wait = "BEGIN ISOLATION LEVEL READ COMMITTED", writerIdleTimeout, lockTimeoutFor(ctx)
	}
	return fmt.Sprintf("%s; SELECT * FROM %s.opening(%s, %d, %d, %s, %s); %s", begin, db.Quoted(),
		Quote(db.Quoted()+", pg_temp"), idle.Milliseconds(), wait.Milliseconds(), db.lockName(p.Shared), db.lockName(p.Lock), p.Facts)
}

// plainOpeningSQL does without functions. On a new connection, the server would need longer to load
// them than to run the statements once. Most hooks do nothing else.
func (db *DB) plainOpeningSQL(p Purpose) string {
	return fmt.Sprintf("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL search_path TO %s, pg_temp; %s; SELECT %s, 0, version FROM %[1]s.tundish; %[4]s",
		db.Quoted(), idleTimeoutSQL(readerIdleTimeout), serverTime, p.Plain)
}

// serverTime is the time in microseconds, also within a long transaction.
const serverTime = "(extract(epoch FROM clock_timestamp()) * 1000000)::bigint"

// setClock stores the time that the server has just told, in microseconds.
func (db *DB) setClock(micros int64) { db.clock.Set(time.UnixMicro(micros)) }

// lockTimeoutFor returns how long the server may wait for the locks.
func lockTimeoutFor(ctx context.Context) time.Duration {
	end, ok := ctx.Deadline()
	if !ok {
		return lockWait
	}
	return max(time.Millisecond, min(lockWait, time.Until(end)-lockWaitMargin))
}

// Quoted returns the name of the schema for SQL.
func (db *DB) Quoted() string { return pgx.Identifier{db.location.schema}.Sanitize() }

// Quote returns a text as a string of SQL.
func Quote(text string) string {
	quoted := "'" + strings.ReplaceAll(text, "'", "''") + "'"
	if strings.Contains(text, `\`) {
		return " E" + strings.ReplaceAll(quoted, `\`, `\\`)
	}
	return quoted
}

// Storable returns a text of others, such as an error, without what PostgreSQL refuses.
func Storable(text string) string {
	return strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), "")
}

// verifyOpening looks at what the opening has read: the version, the time and the facts.
func (t *Tx) verifyOpening(results [][]Row, p Purpose) (_ *Tx, waitedLong bool, _ error) {
	last := len(results) - 1
	if p.Facts != "" {
		t.facts = results[last]
		last--
	}
	if len(results[last]) == 0 || results[last][0][2] == nil { // the snapshot may be older than the tables
		t.db.rollbackAndRelease(t.conn)
		return nil, false, errOutdated
	}
	row := results[last][0]
	version := row.Int(2)
	t.begun = row.Int(0)
	t.db.setClock(t.begun)
	supported := int64(len(t.db.migrations))
	if version == supported {
		t.mu.Lock() // heartbeat uses the timer
		defer t.mu.Unlock()
		t.heartbeatTimer = time.AfterFunc(heartbeatInterval, t.heartbeat)
		return t, row.Int(1) > 0, nil
	}
	t.db.rollbackAndRelease(t.conn)
	if version < supported {
		return nil, false, errOutdated
	}
	return nil, false, &domain.Error{
		Code: domain.Newer, Remedy: "install a newer tundish",
		Text: fmt.Sprintf("the inbox at %s has schema %d, and this tundish knows none above %d", t.db.location.label, version, supported),
	}
}
