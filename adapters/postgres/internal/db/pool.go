package db

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	// defaultMaxConnections applies if the address has no pool_max_conns (PG-9.5).
	defaultMaxConnections = 12
	// A server allows only about a hundred connections, so all but lastingIdle are closed after
	// surplusLifetime without use. That is less than others wait for a connection (PG-9.4).
	lastingIdle     = 4
	surplusLifetime = 3 * time.Second
	// A busy store keeps spareIdle unused connections for its peaks. A new one makes its plans under the write
	// lock, which causes a peak in all other processes.
	spareIdle = 2
	// readOnlyLifetime is the age up to which a connection to a read-only server is used again. A new
	// connection may find a new primary, and a process that only waits would never notice one (PG-15).
	readOnlyLifetime = 5 * time.Second
)

// acquire waits until the limit allows the use of another connection, and returns one. The caller
// must give it to putBack before it acquires another, since the limit may be 1.
func (db *DB) acquire(ctx context.Context) (*connection, error) {
	freeSlot, ok := db.connections.enter(ctx, responseTimeout)
	if !ok {
		return nil, db.noConnectionError(ctx)
	}
	conn, err := db.reuseOrConnect(ctx)
	if err != nil {
		freeSlot()
		return nil, err
	}
	conn.freeSlot = freeSlot
	return conn, nil
}

func (db *DB) noConnectionError(ctx context.Context) error {
	if contextDone(ctx) {
		return db.deadlineError(ctx, "open")
	}
	return &domain.Error{
		Code: domain.Busy, Text: fmt.Sprintf("no connection to the inbox at %s became free in %v", db.location.label, responseTimeout),
		Remedy: fmt.Sprintf("try again, or set pool_max_conns in the address to more than %d", db.location.maxConnections),
	}
}

// takeIdle returns an idle connection, or nil if none can be used. If an errand has the only one, it waits for that.
func (db *DB) takeIdle(ctx context.Context) (*connection, error) {
	db.mu.Lock()
	for len(db.idle) == 0 && db.errands.running != nil {
		ended := db.errands.running
		db.errands.waitingCallers++
		db.mu.Unlock()
		select {
		case <-ended:
		case <-ctx.Done():
		}
		db.mu.Lock()
		db.errands.waitingCallers--
		if ctx.Err() != nil {
			db.startErrand()
			db.mu.Unlock()
			return nil, db.deadlineError(ctx, "open")
		}
	}
	if db.closed {
		db.mu.Unlock()
		return nil, storage.ErrClosed
	}
	conn := db.popIdle()
	db.mu.Unlock()
	if conn == nil {
		return nil, nil
	}

	if conn.takeBack(); !conn.broken && db.stillLeadsToPrimary(ctx, conn) {
		return conn, nil
	}
	conn.close()
	db.discardIdle()
	return nil, nil
}

// popIdle removes the most recently used idle connection, and returns it or nil. It takes the listener last, because that
// gets no notifications during a call. The caller holds db.mu, and must call takeBack after unlocking it.
func (db *DB) popIdle() *connection {
	i := len(db.idle) - 1
	if i < 0 {
		return nil
	}
	if i > 0 && db.idle[i] == db.listener {
		i--
	}
	conn := db.idle[i]
	db.idle = slices.Delete(db.idle, i, i+1)
	return conn
}

// stillLeadsToPrimary asks one of several servers whether it can write, once in readOnlyLifetime.
// Otherwise it returns true. A pooler passes the report of a change to only one of its clients, so
// [connection.readOnly] is not enough.
func (db *DB) stillLeadsToPrimary(ctx context.Context, conn *connection) bool {
	if conn.lastAsked.IsZero() || time.Since(conn.lastAsked) < readOnlyLifetime {
		return true
	}
	conn.lastAsked = time.Now()
	results, err := db.run(ctx, conn, responseTimeout, "SHOW transaction_read_only")
	return err == nil && results[0][0].Text(0) == "off"
}

// putBack returns a connection to the idle pool. It closes the connection instead if that cannot be
// reused or the pool is full.
func (db *DB) putBack(conn *connection) {
	defer conn.freeSlot()
	conn.wasIdle, conn.idleSince = true, time.Now()
	db.mu.Lock()
	keep := !db.closed && len(db.idle) < db.location.maxConnections && conn.reusable()
	if keep {
		db.idle = append(db.idle, conn)
		db.lend(conn)
		if conn.owesRollback {
			db.deferRollback(conn)
		}
		db.scheduleTrim()
		if db.errands.awaitConnection {
			db.startErrand()
		}
	}
	db.mu.Unlock()
	if !keep {
		conn.close()
	}
}

// scheduleTrim starts the timer for trim if there are surplus connections. The caller holds db.mu.
func (db *DB) scheduleTrim() {
	if db.trimTimer == nil && len(db.idle) > lastingIdle {
		db.trimTimer = time.AfterFunc(surplusLifetime-time.Since(db.idle[spareIdle].idleSince), db.trim)
	}
}

// trim closes the surplus connections that have been idle for surplusLifetime, apart from the spare ones.
func (db *DB) trim() {
	db.mu.Lock()
	var unused []*connection
	for len(db.idle) > lastingIdle && time.Since(db.idle[spareIdle].idleSince) >= surplusLifetime {
		unused = append(unused, db.idle[0])
		db.idle = slices.Delete(db.idle, 0, 1)
	}
	db.trimTimer = nil
	db.scheduleTrim()
	db.mu.Unlock()
	for _, conn := range unused {
		conn.close()
	}
}

// discardIdle closes all idle connections without waiting for the server. When one of them has
// failed, the others probably lead to the same dead server, and each would take its timeout.
func (db *DB) discardIdle() {
	db.mu.Lock()
	idle := db.idle
	db.idle = nil
	db.mu.Unlock()
	for _, conn := range idle {
		conn.takeBack()
		conn.broken = true
		conn.close()
	}
}

// reusable reports whether the connection works, and is either outside a transaction or about to
// leave it.
func (conn *connection) reusable() bool {
	if conn.broken || conn.IsClosed() || conn.readOnly() && time.Since(conn.socket.opened) > readOnlyLifetime {
		return false
	}
	rollingBack := conn.pendingRollback != nil || conn.owesRollback
	return rollingBack || !conn.inTransaction()
}

// readOnly reports whether the server is a standby, or was made read-only. The server reports each
// change of these settings with its next response.
func (conn *connection) readOnly() bool {
	status := conn.PgConn().ParameterStatus
	return status("in_hot_standby") == "on" || status("default_transaction_read_only") == "on"
}
