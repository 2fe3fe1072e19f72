package db

import (
	"context"
	"slices"
	"time"
)

// distant is the round trip from which it costs more to ask twice than to ask too much (PG-6).
const distant = 10 * time.Millisecond

// Distant reports whether the newest connection is to a server that is far away.
func (db *DB) Distant() bool { return db.distant.Load() }

func (l *link) distant() bool {
	return l.wire.LocalAddr().Network() == "tcp" && l.wire.trip() >= distant
}

// linger waits a moment with the rollback of a free connection. If a transaction follows at
// once, as in a hook, the rollback goes with its opening and needs no round trip. To send both
// without waiting would confuse poolers. The caller holds db.mu.
func (db *DB) linger(l *link) {
	l.lingers = time.AfterFunc(min(l.wire.trip()/4, 50*time.Millisecond), func() {
		db.mu.Lock()
		defer db.mu.Unlock()
		if slices.Contains(db.idle, l) {
			l.sendRollback()
		}
	})
}

// takeRollback reports whether a rollback is owed, which the caller must then send.
func (l *link) takeRollback() (owed bool) {
	if l.lingers != nil {
		l.lingers.Stop()
	}
	owed, l.owesRollback = l.owesRollback, false
	return owed
}

// sendRollback sends the rollback that is owed, if any, and does not wait for the answer.
func (l *link) sendRollback() {
	if l.takeRollback() {
		l.wire.allow(silence)
		l.rollback = l.PgConn().Exec(context.Background(), "ROLLBACK")
	}
}
