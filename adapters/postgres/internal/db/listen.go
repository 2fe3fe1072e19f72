package db

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"
)

// While a DB has waiters, one of its ordinary connections is the listener. It serves other calls too, and a goroutine
// reads its notifications while it is idle.
//
// A server keeps all notifications, including those of other applications, until each listening session has passed
// them. A session cannot do so while it waits for a suspended process to take an answer, or to finish a request. So the
// listener stops listening before it sends anything that may exceed the sockets' buffers (PG-11.6).

const (
	// listenerLockClass and DB.listenerID are the keys of a lock that shows tundish_wake that the process is alive.
	listenerLockClass = "1953853029"
	// maxListenerRequest is the size of the largest one-shot transaction that a connection sends while it listens.
	maxListenerRequest = 8 << 10
	// relistenInterval is the shortest time between two LISTENs. Otherwise one could follow each transaction.
	relistenInterval = 50 * time.Millisecond
)

// listening is a connection's part in wake-ups.
type listening struct {
	hasListened  bool       // it holds the listener's lock, and may be sent notifications
	owesUnlisten bool       // the next call of run sends UNLISTEN first
	returned     chan error // set while a goroutine reads its notifications; see lend
	onClose      func()     // set once it has listened
}

// isDirect is like detectPooler for an errand. A pooler would keep the LISTEN and the lock for its other clients.
func (db *DB) isDirect(conn *connection) bool {
	if !conn.direct {
		row, err := conn.runForErrand("SELECT pg_backend_pid()")
		if err != nil {
			return false
		}
		db.recordBackend(conn, row.Int(0))
	}
	return conn.direct
}

// startListening makes conn the listener, and returns the statements that it must send. They commit, because
// LISTEN takes effect only then. The caller holds db.mu.
func (db *DB) startListening(conn *connection) string {
	lock := ""
	if !conn.hasListened {
		lock = fmt.Sprintf("SELECT pg_advisory_lock_shared(%s, %d); ", listenerLockClass, db.listenerID)
	}
	conn.hasListened, conn.onClose = true, func() { db.dropListener(conn) }
	db.listener, db.listenerSince = conn, time.Now()
	return fmt.Sprintf("BEGIN; %sLISTEN tundish_%d; COMMIT; ", lock, db.listenerID)
}

// stopListening makes the next call of run on conn end its listening, if it is the listener.
func (db *DB) stopListening(conn *connection) {
	if conn.hasListened && db.dropListener(conn) {
		conn.owesUnlisten = true
	}
}

// dropListener reports whether conn was the listener. If so, the waiters are registered again, which also reveals
// the notifications that they have missed meanwhile.
func (db *DB) dropListener(conn *connection) (wasListener bool) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.listener != conn {
		return false
	}
	db.listener = nil
	clear(db.waiters.registered)
	if earliest := db.listenerSince.Add(relistenInterval); earliest.After(db.waiters.notBefore) {
		db.waiters.notBefore = earliest
	}
	db.startErrand()
	return true
}

// lend starts a goroutine that reads the notifications of an idle connection, if any are expected. The caller holds db.mu.
func (db *DB) lend(conn *connection) {
	if conn != db.listener || conn.returned != nil || len(db.waiters.registered) == 0 {
		return
	}
	conn.sendRollback()
	returned := make(chan error, 1)
	conn.returned = returned
	go func() {
		err := conn.awaitRollback()
		for err == nil && conn.socket.beginWait() {
			if err = conn.PgConn().WaitForNotification(context.Background()); errors.Is(err, os.ErrDeadlineExceeded) && !conn.IsClosed() {
				err = nil
			}
		}
		if err != nil {
			db.dropListener(conn)
		}
		returned <- err
	}()
}

// takeBack ends the goroutine of lend, without a round trip. The caller has removed conn from DB.idle, and does not
// hold DB.mu.
func (conn *connection) takeBack() {
	if conn.returned == nil {
		return
	}
	conn.socket.endWait()
	if err := <-conn.returned; err != nil {
		conn.broken = true
	}
	conn.returned = nil
	conn.socket.forgetWait()
}
