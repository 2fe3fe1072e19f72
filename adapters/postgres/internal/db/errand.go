package db

import (
	"context"
	"slices"
	"time"
)

// Hints and the registrations of waiters are errands: a goroutine runs them in the background, on a connection that
// is idle. So no caller learns of their failure. A caller that finds no other connection waits for the errand's, so
// errands do not add to the connections of a process (PG-11.3).

const (
	// errandTimeout is how long the server may stay silent during an errand, beyond its usual round trips.
	errandTimeout = time.Second
	// These are the pauses after an errand has failed. The longer one follows if it will probably fail again, because
	// the role lacks a right, and keeps the errors in the server's log rare.
	pauseAfterFailure = time.Second
	pauseAfterRefusal = time.Minute
)

// errands is the state of the background goroutine. DB.mu guards it.
type errands struct {
	running         chan struct{} // closed when the errand ends; nil if none is running
	timer           *time.Timer   // calls startErrand
	awaitConnection bool          // an errand is due, but all connections are in use
	waitingCallers  int           // they wait for the errand's connection, and go before the next errand
	stopped         bool
}

// startErrand starts the next errand if one is due, or sets the timer for it. The caller holds db.mu.
func (db *DB) startErrand() {
	e := &db.errands
	if e.stopped || e.running != nil {
		return
	}
	now := time.Now()
	hintAt, hasHint := db.nextHint()
	registerAt, hasWaiter := db.nextRegistration()
	hintIsDue := hasHint && !hintAt.After(now)
	isDue := hintIsDue || hasWaiter && !registerAt.After(now)

	// A process that only publishes in its callers' transactions would never replace its lost connection.
	mayConnect := hintIsDue && db.connections.isUnused()
	e.awaitConnection = isDue && (len(db.idle) == 0 && !mayConnect || e.waitingCallers > 0)
	switch {
	case e.awaitConnection:
	case isDue:
		e.running = make(chan struct{})
		go db.runErrand(db.popForErrand(hintIsDue), hintIsDue)
	case hasHint && (!hasWaiter || hintAt.Before(registerAt)):
		db.startErrandIn(hintAt.Sub(now))
	case hasWaiter:
		db.startErrandIn(registerAt.Sub(now))
	}
}

// popForErrand is like popIdle, but registrations prefer the listener. Otherwise that might never be used, and nothing
// would notice that a proxy has lost its session. The caller holds db.mu.
func (db *DB) popForErrand(sendsHints bool) *connection {
	if i := slices.Index(db.idle, db.listener); i >= 0 && !sendsHints {
		db.idle = slices.Delete(db.idle, i, i+1)
		return db.listener
	}
	return db.popIdle()
}

// startErrandIn sets the timer. The caller holds db.mu.
func (db *DB) startErrandIn(delay time.Duration) {
	if db.errands.timer != nil {
		db.errands.timer.Reset(delay)
		return
	}
	db.errands.timer = time.AfterFunc(delay, func() {
		db.mu.Lock()
		defer db.mu.Unlock()
		db.startErrand()
	})
}

// stopErrands waits for the running errand, and lets no other start. It returns false if it was called before.
func (db *DB) stopErrands() (wasFirst bool) {
	db.mu.Lock()
	before := db.errands
	db.errands.stopped = true
	db.mu.Unlock()

	if before.timer != nil {
		before.timer.Stop()
	}
	if before.running != nil {
		<-before.running
	}
	return !before.stopped
}

// runErrand sends the hints that are due, or else registers the waiters. It connects if conn is nil.
//
//nolint:contextcheck,nolintlint // an errand outlives the call that has caused it; contextcheck reads this itself
func (db *DB) runErrand(conn *connection, sendsHints bool) {
	if conn == nil {
		conn = db.connectForHints()
	}
	if conn != nil {
		switch conn.takeBack(); {
		case conn.broken: // the errand is still due
		case sendsHints:
			db.sendHints(conn, time.Now())
		default:
			db.register(conn)
		}
		conn.freeSlot = func() {} // it has taken none
		db.rollbackAndRelease(conn)
	}

	db.mu.Lock()
	defer db.mu.Unlock()
	close(db.errands.running)
	db.errands.running = nil
	db.startErrand()
}

// connectForHints makes one attempt to connect. If that fails, it drops the hints, and returns nil.
func (db *DB) connectForHints() *connection {
	ctx, cancel := context.WithTimeout(context.Background(), 2*errandTimeout)
	defer cancel()
	conn, err := db.dial(ctx)
	if err == nil {
		if err = db.checkServer(conn); err != nil { // callers will use the connection too
			conn.close()
		}
	}
	if err != nil {
		db.mu.Lock()
		defer db.mu.Unlock()
		db.hints.suspend(pauseAfterFailure)
		return nil
	}
	return conn
}

// runForErrand runs statements, and returns the row of the last one. The round trip does not count in [DB.Trips].
func (conn *connection) runForErrand(sql string) (Row, error) {
	results, err := conn.run(context.Background(), errandTimeout+2*conn.socket.roundTripTime(), sql, nil)
	if err != nil {
		return nil, err
	}
	return results[len(results)-1][0], nil
}

// pauseAfter returns how long an errand is not repeated after an error.
func pauseAfter(err error) time.Duration {
	if hasCode(err, "42501") {
		return pauseAfterRefusal
	}
	return pauseAfterFailure
}

// readCommitted begins an errand's statements. At a higher isolation level, concurrent errands would fail each other.
const readCommitted = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; "
