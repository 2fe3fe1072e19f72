package db

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// Each commit inserts a random token into the table token. If the response to the commit is lost,
// the token shows whether the transaction happened (PG-3). The high bits of a token are the
// server's time in milliseconds, so new rows are adjacent in the index and old rows can be deleted
// by range.
const (
	tokenRandomBits   = 22
	tokenLifetime     = time.Hour
	commitsPerCleanup = 1024 // on average, one commit in this many deletes old tokens
	// tokenMargin is a safety margin before the end of tokenLifetime. From then on, a missing token
	// may have been deleted, so it does not prove that the commit failed.
	tokenMargin = 10 * time.Minute
)

// deleteTokens deletes tokens below $1, but only 4,096, since a caller waits for it.
const deleteTokens = "DELETE FROM token WHERE ctid = ANY(ARRAY(SELECT ctid FROM token WHERE id < $1 ORDER BY id LIMIT 4096 FOR UPDATE SKIP LOCKED))"

// newToken returns a token for a transaction that began at the given Unix microsecond.
func newToken(begun int64) int64 {
	return begun/1000<<tokenRandomBits | rand.Int64N(1<<tokenRandomBits)
}

// lowestTokenAt returns the lowest token that newToken can return for the given Unix microsecond.
func lowestTokenAt(micros int64) int64 { return micros / 1000 << tokenRandomBits }

// commit sends the queued statements and COMMIT in one round trip. Once they are sent, canceling
// the context has no effect.
//
// A transaction without changes usually sends nothing. But its caller may conclude from what it has
// read that something is stored, and after a restart, a primary shows commits that its synchronous
// standby lacks. So on such a server it commits a token, which waits for the standby (PG-3.4).
func (t *Tx) commit() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.failureLocked(); err != nil || !t.changed && !t.hasSynchronousStandby {
		return err
	}

	token := newToken(t.begun)
	if t.storeToken != nil {
		t.storeToken(token)
	} else {
		t.queued.Queue("INSERT INTO token (id) VALUES ($1)", token)
	}
	if oldest := cleanupBound(token, t.begun); oldest != nil {
		t.queued.Queue(deleteTokens, *oldest)
	}
	if t.hasSynchronousStandby {
		t.queued.Queue("SET LOCAL client_min_messages = warning") // see errNotReplicated
		if !t.hasInboxLock {
			t.queued.Queue(t.db.takeCommitSlotSQL())
		}
	}
	t.queued.Queue("COMMIT")

	var commandTag string
	ctx := context.WithoutCancel(t.ctx)
	err := t.send(ctx, capToDeadline(t.ctx, responseTimeout), 1, func(results pgx.BatchResults) error {
		tag, err := results.Exec()
		if err != nil {
			return err
		}
		commandTag = tag.String()
		return nil
	})
	switch {
	case err == nil && commandTag == "COMMIT":
		return nil
	case err == nil: // COMMIT of a failed transaction responds with ROLLBACK, not with an error
		err = errors.New("the server rolled back")
	case !isStatementError(err) && !isIdleTimeout(err): // the response is lost, so the outcome is unknown
		t.releaseLocked() // resolveCommit needs a connection
		ctx, cancel := context.WithTimeout(ctx, capToDeadline(t.ctx, connectTimeout))
		defer cancel()
		return t.db.resolveCommit(ctx, token, t.begun)
	}
	return t.db.describeError(ctx, "commit to", err)
}

// cleanupBound returns the lowest token to keep if the commit with this token should delete old ones, or else nil.
func cleanupBound(token, begun int64) *int64 {
	if token%commitsPerCleanup != 0 {
		return nil
	}
	return new(lowestTokenAt(begun - tokenLifetime.Microseconds()))
}

// capToDeadline shortens limit so that it ends at most one second after the deadline of ctx, or one
// second from now if that deadline has passed.
func capToDeadline(ctx context.Context, limit time.Duration) time.Duration {
	if end, ok := ctx.Deadline(); ok {
		return min(limit, max(0, time.Until(end))+time.Second)
	}
	return limit
}

// resolveCommit is called when the response to a COMMIT was lost, and finds out what happened. It
// returns nil if the transaction was committed, an error that wraps [storage.ErrUnknown] if it
// cannot tell before ctx ends, and another error if nothing was stored.
//
// It tries to insert the transaction's token, marked as lost. If that succeeds, the transaction has
// not been committed and never will be, because a commit that is still in flight now fails on the
// duplicate token. It inserts a new token too, so that it always has something to commit, and so
// waits until a synchronous standby has all earlier commits (PG-3.4). The server draws that token,
// because runAlone may send the same statements twice.
func (db *DB) resolveCommit(ctx context.Context, token, begun int64) error {
	const format = `BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL synchronous_commit = on; SET LOCAL lock_timeout = %d;
SET LOCAL client_min_messages = warning;
INSERT INTO %[2]s.token (id, lost) VALUES (%[3]d, true), (%[5]d + floor(random() * %[6]d)::bigint, true) ON CONFLICT (id) DO NOTHING;
SELECT lost::int, %[4]s FROM %[2]s.token WHERE id = %[3]d;
SELECT FROM pg_advisory_xact_lock(` + lockClass + `, hashtext(%[7]s)); COMMIT`
	const selectStatement = 5 // the index of the SELECT in sql
	const lostColumn, timeColumn = 0, 1

	for delay := 50 * time.Millisecond; ; delay = min(2*delay, time.Second) {
		sql := fmt.Sprintf(format, lockTimeoutFor(ctx).Milliseconds(), db.Quoted(), token, serverTime,
			lowestTokenAt(begun), 1<<tokenRandomBits, db.lockName(resolverLock))
		rows, err := db.runAlone(storage.WithUrgency(ctx, time.Now()), sql, selectStatement)
		switch {
		case err != nil || len(rows) == 0: // try again
		case rows[0].Int(timeColumn)-begun > (tokenLifetime - tokenMargin).Microseconds(): // the token may have been deleted
			return db.unknownCommitError()
		case rows[0].Int(lostColumn) == 0: // the row is the transaction's own
			return nil
		default:
			return &domain.Error{
				Code: domain.IO, Text: "the connection to " + db.location.label + " was lost before the commit, and nothing was stored", Remedy: "try again",
			}
		}

		select {
		case <-ctx.Done():
			return db.unknownCommitError()
		case <-time.After(delay):
		}
	}
}

func (db *DB) unknownCommitError() error {
	return &domain.Error{
		Code: domain.IO, Text: "the connection to " + db.location.label + " was lost during the commit", Err: storage.ErrUnknown,
		Remedy: "check whether the change was stored before you try again",
	}
}
