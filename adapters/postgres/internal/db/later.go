package db

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// Later queues a statement that returns no rows. To save a round trip, it is sent with the next
// query or the commit. If it fails, that call returns the error (PG-6). Arguments of type []byte
// and []int64 are copied, so the caller may reuse them.
func (t *Tx) Later(query string, args ...any) error {
	return t.queue(args, func() { t.queued.Queue(query, args...) })
}

// Call queues a call of one of the schema's SQL functions, like [Tx.Later].
func (t *Tx) Call(function string, args ...any) error {
	return t.queue(args, func() { t.queueCall(function, args) })
}

// queue copies the reusable slices in args, and then calls add to queue a statement. It sends the
// queue when that is full.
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
		case []int64:
			args[i] = slices.Clone(b)
		}
	}

	add()
	t.changed = true
	if t.queued.Len() >= maxQueuedStatements {
		return t.flush()
	}
	return nil
}

// maxQueuedStatements is the length at which the queue is sent. It can grow large during an import.
const maxQueuedStatements = 1000

// flush sends the queued statements, followed by an empty SELECT. With an empty queue it only
// resets the server's idle timer. The caller holds t.mu.
func (t *Tx) flush() error {
	t.queued.Queue("SELECT")
	err := t.send(t.ctx, responseTimeout, 1, func(results pgx.BatchResults) error { _, err := results.Exec(); return err })
	if err != nil {
		t.err = t.db.describeError(t.ctx, t.op, err)
	}
	return t.err
}

// Finally sets an SQL function to call just before the commit. The function's arguments are the
// commit token, followed by args. It must insert the token into the table token, which shows
// whether the transaction was committed if the response is lost. Finally marks the transaction as
// changed.
func (t *Tx) Finally(function string, args ...any) {
	t.storeToken = func(token int64) { t.queueCall(function, append([]any{token}, args...)) }
	t.changed = true
}

// maxCallArgs limits how many function calls queueCall combines. Once a statement has more than
// this number of arguments, the next call starts a new statement.
const maxCallArgs = 100

// queueCall queues a call of an SQL function. Consecutive calls share one SELECT, which runs them
// in order, because a statement costs the server more than a call.
func (t *Tx) queueCall(function string, args []any) {
	last := len(t.queued.QueuedQueries) - 1
	followsCall := last >= 0 && t.queued.QueuedQueries[last] == t.lastCall
	if !followsCall || len(t.lastCall.Arguments) > maxCallArgs {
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

// FailIfNone wraps an UPDATE or DELETE so that it fails, with a division by zero, if it matches no
// row. The statement can then be queued, since nobody has to wait for its row count.
func FailIfNone(write string) string {
	return "WITH w AS (" + write + " RETURNING 1) SELECT 1 / count(*) FROM w"
}
