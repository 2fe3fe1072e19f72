package db

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// Later queues a write that answers nothing. It travels with the next question or with the
// commit, which then returns its error (PG-6). It copies slices of bytes and of ids, because
// callers may use them again.
func (t *Tx) Later(query string, args ...any) error {
	return t.queue(args, func() { t.queued.Queue(query, args...) })
}

// Call is Later for a function of the schema.
func (t *Tx) Call(function string, args ...any) error {
	return t.queue(args, func() { t.queueCall(function, args) })
}

// queue adds to the queue, after it has copied what callers may use again.
func (t *Tx) queue(args []any, add func()) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.failureLocked(); err != nil {
		return err
	}
	for i, arg := range args {
		switch b := arg.(type) {
		case []byte:
			args[i] = bytes.Clone(b)
			t.queuedBytes += len(b)
		case []int64:
			args[i] = slices.Clone(b)
		case [][]byte:
			for _, one := range b {
				t.queuedBytes += len(one)
			}
		}
	}
	add()
	t.changed = true
	if t.queuedBytes += bytesPerStatement; t.queued.Len() >= maxQueuedStatements {
		return t.flush()
	}
	return nil
}

// An import makes many writes. So many of them wait at most, and each counts like so many
// bytes of payload.
const (
	maxQueuedStatements = 1000
	bytesPerStatement   = 4 << 10
)

// flush sends the queue, or says that this process lives if there is none.
func (t *Tx) flush() error {
	t.queued.Queue("SELECT")
	err := t.send(t.ctx, responseTimeout, 1, func(results pgx.BatchResults) error { _, err := results.Exec(); return err })
	if err != nil {
		t.err = t.db.describeError(t.ctx, t.op, err)
	}
	return t.err
}

// Finally says which function stores the token of the commit, its first argument. It makes the
// transaction one that changes something.
func (t *Tx) Finally(function string, args ...any) {
	t.storeToken = func(token int64) { t.queueCall(function, append([]any{token}, args...)) }
	t.changed = true
}

// maxCallArgs is how many arguments a statement has before the next call gets one of its own.
const maxCallArgs = 100

// queueCall queues a call. Neighbours share a statement, which runs them in their order, because
// each statement costs the server more than a call.
func (t *Tx) queueCall(function string, args []any) {
	last := len(t.queued.QueuedQueries) - 1
	if last < 0 || t.queued.QueuedQueries[last] != t.lastCall || len(t.lastCall.Arguments) > maxCallArgs {
		t.lastCall = t.queued.Queue("SELECT " + function + "(")
	} else {
		t.lastCall.SQL += ", " + function + "("
	}
	for i, arg := range args {
		if i > 0 {
			t.lastCall.SQL += ", "
		}
		t.lastCall.Arguments = append(t.lastCall.Arguments, arg)
		t.lastCall.SQL += fmt.Sprintf("$%d", len(t.lastCall.Arguments))
	}
	t.lastCall.SQL += ")"
}

// FailIfNone turns a write into one that fails if it has found no row, so that it can be sent
// without waiting for its result. The failure is a division by zero.
func FailIfNone(write string) string {
	return "WITH w AS (" + write + " RETURNING 1) SELECT 1 / count(*) FROM w"
}
