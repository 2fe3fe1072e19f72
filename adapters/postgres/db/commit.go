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

// A token proves that its transaction was committed (PG-3). Its number begins with the
// server's time in milliseconds, so that new rows lie together and old ones are found. The
// other bits are random.
const (
	tokenRandomBits   = 22
	tokenLifetime     = time.Hour
	commitsPerCleanup = 1024             // transactions, on average
	tokenMargin       = 10 * time.Minute // within which a missing token proves nothing any more
)

func newToken(begun int64) int64 {
	return begun/1000<<tokenRandomBits | rand.Int64N(1<<tokenRandomBits)
}

// lowestTokenAt returns the lowest token of a time in microseconds.
func lowestTokenAt(micros int64) int64 { return micros / 1000 << tokenRandomBits }

// commit sends what is left and the commit in one round trip. The end of the context has no
// effect after that.
func (t *Tx) commit() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.failureLocked(); err != nil || !t.changed {
		return err
	}
	token := newToken(t.begun)
	if t.storeToken != nil {
		t.storeToken(token)
	} else {
		t.queued.Queue("INSERT INTO token (id) VALUES ($1)", token)
	}
	t.queueCommit(token)
	var commandTag string
	ctx := context.WithoutCancel(t.ctx)
	err := t.send(ctx, capToDeadline(t.ctx, responseTimeout), 1, func(results pgx.BatchResults) error {
		tag, err := results.Exec()
		commandTag = tag.String()
		return err
	})
	switch {
	case err == nil && commandTag == "COMMIT":
		return nil
	case err == nil: // a failed transaction ends like this, without an error
		err = errors.New("the server rolled back")
	case !isStatementError(err) && !isIdleTimeout(err):
		ctx, cancel := context.WithTimeout(ctx, capToDeadline(t.ctx, connectTimeout))
		defer cancel()
		return t.db.resolveCommit(ctx, token, t.begun)
	}
	return t.db.describeError(ctx, "commit to", err)
}

// queueCommit ends the queue. Now and then, it removes old tokens first.
func (t *Tx) queueCommit(token int64) {
	if token%commitsPerCleanup == 0 {
		t.queued.Queue("DELETE FROM "+t.db.Quoted()+".token WHERE id < $1", lowestTokenAt(t.begun-tokenLifetime.Microseconds()))
	}
	t.queued.Queue("COMMIT")
}

// capToDeadline shortens a limit, so that a process ends soon after its time is over.
func capToDeadline(ctx context.Context, limit time.Duration) time.Duration {
	if end, ok := ctx.Deadline(); ok {
		return min(limit, max(0, time.Until(end))+time.Second)
	}
	return limit
}

// resolveCommit finds out whether a transaction was committed whose answer was lost. It stores the
// same token. If that succeeds, the transaction has not happened, and never will: a commit
// that is still on its way fails, because the token is there.
func (db *DB) resolveCommit(ctx context.Context, token, begun int64) error {
	sql := fmt.Sprintf(`BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL synchronous_commit = on; SET LOCAL lock_timeout = %d;
INSERT INTO %[2]s.token (id, lost) VALUES (%[3]d, true) ON CONFLICT (id) DO NOTHING;
SELECT lost::int, %[4]s FROM %[2]s.token WHERE id = %[3]d; COMMIT`,
		lockWait.Milliseconds(), db.Quoted(), token, serverTime)
	for delay := 50 * time.Millisecond; ; delay = min(2*delay, time.Second) {
		rows, err := db.runAlone(ctx, sql, 4)
		switch {
		case err != nil || len(rows) == 0:
		case rows[0].Int(1)-begun > (tokenLifetime - tokenMargin).Microseconds():
			return db.unknownCommitError()
		case rows[0].Int(0) == 0:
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
		Remedy: "look before you try again",
	}
}
