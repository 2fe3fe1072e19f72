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

// deferRollback starts a timer that sends the ROLLBACK that an idle connection still needs. The
// delay is a quarter of a round trip, and at most 50 ms. If another transaction begins before then,
// as in a hook, the ROLLBACK is sent together with its BEGIN, and needs no round trip of its own.
// Sending the ROLLBACK at once, and the next BEGIN before the response has arrived, would confuse
// connection poolers. The caller holds db.mu.
func (db *DB) deferRollback(conn *connection) {
	conn.rollbackTimer = time.AfterFunc(min(conn.socket.roundTripTime()/4, 50*time.Millisecond), func() {
		db.mu.Lock()
		defer db.mu.Unlock()
		if slices.Contains(db.idle, conn) {
			conn.sendRollback()
		}
	})
}

// takeRollback reports whether the connection still needs a ROLLBACK, and clears that mark and its
// timer. If it returns true, the caller must send the ROLLBACK.
func (conn *connection) takeRollback() (owed bool) {
	if conn.rollbackTimer != nil {
		conn.rollbackTimer.Stop()
	}
	owed, conn.owesRollback = conn.owesRollback, false
	return owed
}

// sendRollback sends a ROLLBACK if the connection still needs one. It does not wait for the
// response.
func (conn *connection) sendRollback() {
	if conn.takeRollback() {
		conn.socket.setTimeout(responseTimeout)
		conn.pendingRollback = conn.PgConn().Exec(context.Background(), "ROLLBACK")
	}
}
