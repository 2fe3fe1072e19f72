package db

import (
	"context"
	"slices"
	"time"
)

// distantRoundTrip is the round trip from which it costs more to ask twice than to ask too much (PG-6).
const distantRoundTrip = 10 * time.Millisecond

// Distant reports whether the newest connection is to a server that is far away.
func (db *DB) Distant() bool { return db.distant.Load() }

func (conn *connection) distant() bool {
	return conn.socket.LocalAddr().Network() == "tcp" && conn.socket.roundTripTime() >= distantRoundTrip
}

// deferRollback waits a moment with the rollback of a free connection. If a transaction follows at
// once, as in a hook, the rollback goes with its opening and needs no round trip. To send both
// without waiting would confuse poolers. The caller holds db.mu.
func (db *DB) deferRollback(conn *connection) {
	conn.rollbackTimer = time.AfterFunc(min(conn.socket.roundTripTime()/4, 50*time.Millisecond), func() {
		db.mu.Lock()
		defer db.mu.Unlock()
		if slices.Contains(db.idle, conn) {
			conn.sendRollback()
		}
	})
}

// takeRollback reports whether a rollback is owed, which the caller must then send.
func (conn *connection) takeRollback() (owed bool) {
	if conn.rollbackTimer != nil {
		conn.rollbackTimer.Stop()
	}
	owed, conn.owesRollback = conn.owesRollback, false
	return owed
}

// sendRollback sends the rollback that is owed, if any, and does not wait for the answer.
func (conn *connection) sendRollback() {
	if conn.takeRollback() {
		conn.socket.setTimeout(responseTimeout)
		conn.pendingRollback = conn.PgConn().Exec(context.Background(), "ROLLBACK")
	}
}
