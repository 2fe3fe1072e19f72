package db

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// How long a transaction may be idle before the server ends it (PG-4). A process that lives
// says so in time.
const (
	writerIdleTimeout = time.Second
	readerIdleTimeout = responseTimeout
)

// Tx is a transaction. After its first failure, it runs nothing. If there is no schema yet,
// queries find no rows. It has its context in a field, because the methods of the ports
// have no argument for it.
type Tx struct {
	ctx   context.Context
	db    *DB
	conn  *connection // nil where there is no schema
	op    string
	facts []Row
	plain bool
	begun int64 // the server's time in microseconds

	mu             sync.Mutex        // the link, and what follows; heartbeat uses them too
	queued         pgx.Batch         // writes that go with the next question, or with the commit
	queuedBytes    int               // of the payloads in later
	lastCall       *pgx.QueuedQuery  // the last statement that calls functions
	storeToken     func(token int64) // calls the function that stores the token of the commit
	heartbeatTimer *time.Timer
	lastResponse   time.Time // of the last answer
	changed        bool      // there is something to commit
	released       bool
	err            error
}

// Facts returns the rows that the opening has read, or nil if there is no schema.
func (t *Tx) Facts() []Row { return t.facts }

// Plain reports whether the transaction does better without functions (see [Purpose]).
func (t *Tx) Plain() bool { return t.plain }

// Changed reports whether there is something to commit.
func (t *Tx) Changed() bool { return t.changed }

// failure returns the first error, or that of the ended context.
func (t *Tx) failure() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.failureLocked()
}

func (t *Tx) failureLocked() error {
	if t.err == nil && contextDone(t.ctx) {
		t.err = t.db.deadlineError(t.ctx, t.op)
	}
	return t.err
}

// Exec runs a write at once, and returns the number of changed rows.
func (t *Tx) Exec(query string, args ...any) (changed int64, err error) {
	t.changed = true
	err = t.query([]Question{{SQL: query, Args: args}}, func(results pgx.BatchResults) error {
		tag, err := results.Exec()
		changed = tag.RowsAffected()
		return err
	})
	return changed, err
}

// Row reads the first row into dest. Found is false if there is none.
func (t *Tx) Row(dest []any, query string, args ...any) (found bool, err error) {
	err = t.Rows(dest, func() { found = true }, query, args...)
	return found, err
}

// Returning runs a write at once, and reads the first row that it returns into dest.
func (t *Tx) Returning(dest []any, query string, args ...any) (found bool, err error) {
	t.changed = true
	return t.Row(dest, query, args...)
}

// Rows reads the rows one by one into dest, and calls next after each. Next must not use
// the transaction.
func (t *Tx) Rows(dest []any, next func(), query string, args ...any) error {
	return t.Ask(Question{query, args, dest, next})
}

// Question is a query. Its rows go one by one into Dest, and Next is called after each.
type Question struct {
	SQL  string
	Args []any
	Dest []any
	Next func()
}

// Ask asks several questions in one round trip.
func (t *Tx) Ask(questions ...Question) error {
	return t.query(questions, func(results pgx.BatchResults) error {
		for _, q := range questions {
			if err := q.readNext(results); err != nil {
				return err
			}
		}
		return nil
	})
}

func (q Question) readNext(results pgx.BatchResults) error {
	rows, err := results.Query()
	if err != nil {
		return err
	}
	return q.read(rows)
}

func (q Question) read(rows pgx.Rows) error {
	defer rows.Close()
	for rows.Next() {
		if err := rows.Scan(q.Dest...); err != nil {
			return err
		}
		q.Next()
	}
	return rows.Err()
}

// query sends the queued writes and questions in one round trip.
func (t *Tx) query(questions []Question, read func(pgx.BatchResults) error) error {
	if t.conn == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.failureLocked(); err != nil {
		return err
	}
	for _, q := range questions {
		t.queued.Queue(q.SQL, q.Args...)
	}
	if err := t.send(t.ctx, responseTimeout, len(questions), read); err != nil {
		t.err = t.db.describeError(t.ctx, t.op, err)
	}
	return t.err
}

// largeBatchBytes is the size of writes that may take longer to prepare and to send than a transaction
// may be idle.
const largeBatchBytes = 1 << 20

// send sends the queue. Limit is how long the server may be silent. Read gets the results of
// so many last statements.
func (t *Tx) send(ctx context.Context, limit time.Duration, resultCount int, read func(pgx.BatchResults) error) error {
	batch := t.queued
	if t.queuedBytes > largeBatchBytes {
		if _, err := t.db.run(ctx, t.conn, responseTimeout, idleTimeoutSQL(responseTimeout)); err != nil {
			return err
		}
		first := &pgx.QueuedQuery{SQL: idleTimeoutSQL(writerIdleTimeout)}
		batch.QueuedQueries = append([]*pgx.QueuedQuery{first}, batch.QueuedQueries...)
	}
	t.queued, t.queuedBytes = pgx.Batch{}, 0
	t.db.trips.Add(1)
	defer func() { t.lastResponse = time.Now() }()
	err := t.conn.roundTrip(ctx, limit, func(ctx context.Context) error {
		if err := t.db.prepareFrequent(ctx, t.conn, &batch); err != nil {
			return err
		}
		results := t.conn.SendBatch(ctx, &batch)
		for range batch.Len() - resultCount {
			if _, err := results.Exec(); err != nil {
				return errors.Join(err, results.Close())
			}
		}
		return errors.Join(read(results), results.Close())
	})
	if hasCode(err, codeMissingStatement, codeDuplicateStatement) {
		t.db.behindPooler.Store(true)
		t.conn.broken = true
	}
	return err
}

// idleTimeoutSQL returns the statement that limits how long the transaction may be idle.
func idleTimeoutSQL(limit time.Duration) string {
	return fmt.Sprintf("SET LOCAL idle_in_transaction_session_timeout = %d", limit.Milliseconds())
}

// restoreIdleTimeout gives a suspect process the time of others.
func (t *Tx) restoreIdleTimeout() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, err := t.db.run(t.ctx, t.conn, responseTimeout, idleTimeoutSQL(writerIdleTimeout))
	return err
}

// heartbeatInterval is how long a process that lives is silent.
const heartbeatInterval = writerIdleTimeout / 4

// heartbeat tells the server that this process lives, while fn does something else.
func (t *Tx) heartbeat() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.released || t.failureLocked() != nil {
		return
	}
	if time.Since(t.lastResponse) > heartbeatInterval && t.flush() != nil {
		return
	}
	t.heartbeatTimer.Reset(heartbeatInterval)
}

// release rolls back if there was no commit, and gives the connection back.
func (t *Tx) release() {
	t.heartbeatTimer.Stop()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.released = true
	t.db.rollbackAndRelease(t.conn)
}

// Collect returns all rows of a query. Dest returns where the columns of one row go.
func Collect[T any](t *Tx, dest func(*T) []any, query string, args ...any) (all []T, err error) {
	var row T
	err = t.Rows(dest(&row), func() { all = append(all, row) }, query, args...)
	return all, err
}
