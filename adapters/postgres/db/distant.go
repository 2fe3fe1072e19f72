package db

import (
	"context"
	"slices"
	"time"
)

// distantRoundTrip is the round-trip time from which a server counts as distant. With a distant
// server, a second round trip costs more than prefetching rows that may not be needed (PG-6).
const distantRoundTrip = 10 * time.Millisecond

// Distant reports whether the first round trip of the newest connection took 10 ms or more.
func (db *DB) Distant() bool { return db.distant.Load() }

func (conn *connection) distant() bool {
	return conn.socket.LocalAddr().Network() == "tcp" && conn.socket.roundTripTime() >= distantRoundTrip
}

// deferRollback sends the ROLLBACK of an idle connection after a quarter of a round trip, or 50 ms
// if that is less. If another transaction begins first, as in a hook, the ROLLBACK is sent with its
// opening and needs no round trip of its own. Sending the ROLLBACK now and the opening before its
// response would confuse connection poolers. The caller holds db.mu.
func (db *DB) deferRollback(conn *connection) {
	conn.rollbackTimer = time.AfterFunc(min(conn.socket.roundTripTime()/4, 50*time.Millisecond), func() {
		db.mu.Lock()
		defer db.mu.Unlock()
		if slices.Contains(db.idle, conn) {
			conn.sendRollback()
		}
	})
}

// takeRollback reports whether a ROLLBACK is owed. If so, the caller must send it.
func (conn *connection) takeRollback() (owed bool) {
	if conn.rollbackTimer != nil {
		conn.rollbackTimer.Stop()
	}
	owed, conn.owesRollback = conn.owesRollback, false
	return owed
}

// sendRollback sends the owed ROLLBACK, if there is one, without waiting for the response.
func (conn *connection) sendRollback() {
	if conn.takeRollback() {
		conn.socket.setTimeout(responseTimeout)
		conn.pendingRollback = conn.PgConn().Exec(context.Background(), "ROLLBACK")
	}
}
