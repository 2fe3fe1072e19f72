package db

import (
	"cmp"
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	// maxIdle is how many connections a store keeps open. Servers have few hundreds.
	maxIdle = 4
	// responseTimeout is how long a server may take to answer one question. The wait for a lock
	// comes on top of it.
	responseTimeout = 10 * time.Second
	// cancelGrace is how long an answer is still awaited when the context has ended. Most come
	// in time, and the connection stays usable.
	cancelGrace = 20 * time.Millisecond
	// minServerVersion is the first version of PostgreSQL that works.
	minServerVersion = 15
)

// connection is a connection. One goroutine uses it at a time.
type connection struct {
	*pgx.Conn
	statementUsage
	socket *timedConn
	used   bool // it has worked before, so the server may have ended it meanwhile
	broken bool // an answer is missing, or others cannot use it

	pendingRollback *pgconn.MultiResultReader // its answer is not read yet
	owesRollback    bool                      // it is not even sent
	rollbackTimer   *time.Timer               // sends it
}

// errCancelRefused refuses the connections on which pgx wants to send cancel requests. They can
// end pgbouncer 1.18 for all its users, and our statements end by themselves (PG-9).
var errCancelRefused = errors.New("no cancel requests")

// acquire returns a free connection, an old one if possible.
func (db *DB) acquire(ctx context.Context) (*connection, error) {
	db.mu.Lock()
	if db.closed {
		db.mu.Unlock()
		return nil, storage.ErrClosed
	}
	if n := len(db.idle); n > 0 {
		conn := db.idle[n-1]
		db.idle = db.idle[:n-1]
		db.mu.Unlock()
		return conn, nil
	}
	db.mu.Unlock()
	return db.connect(ctx)
}

// connect opens a connection. It waits for a server that is just starting, or that has too
// many clients.
func (db *DB) connect(ctx context.Context) (*connection, error) {
	for begun, delay := time.Now(), 10*time.Millisecond; ; delay *= 2 {
		conn, err := db.dial(ctx)
		if err == nil {
			if err = db.checkServer(conn); err != nil {
				conn.close()
				return nil, err
			}
			db.distant.Store(conn.distant())
			return conn, nil
		}
		if !isTemporaryRefusal(err) || time.Since(begun)+delay > lockWait {
			return nil, db.connectError(ctx, err)
		}
		select {
		case <-ctx.Done():
			return nil, db.deadlineError(ctx, "open")
		case <-time.After(delay):
		}
	}
}

// connectError describes why there is no connection. If the server has accepted this process
// before, it may do so again, as after a restart: passwords and certificates are renewed.
func (db *DB) connectError(ctx context.Context, err error) error {
	err = db.describeError(ctx, "open", err)
	var known *domain.Error
	if db.serverHasResponded() && errors.As(err, &known) && known.Code == domain.Denied {
		known.Code = domain.IO
	}
	return err
}

// serverHasResponded reports whether the server has answered this process before.
func (db *DB) serverHasResponded() bool { return !db.clock.Now().IsZero() }

// connConfig returns how to connect. A process that stays reads the password again, which may
// be a new one.
func (db *DB) connConfig() *pgx.ConnConfig {
	if db.serverHasResponded() {
		if reparsed, err := parseAddress(db.location.address); err == nil {
			return reparsed.config
		}
	}
	return db.location.config.Copy()
}

func (db *DB) dial(ctx context.Context) (*connection, error) {
	conn := &connection{}
	var connected atomic.Bool
	config := db.connConfig()
	config.Password = cmp.Or(db.location.passwordFromCallback(), config.Password)
	ctx, cancel := context.WithTimeout(ctx, config.ConnectTimeout)
	defer cancel()
	config.ConnectTimeout /= time.Duration(countHosts(config)) // pgx gives it to each of them
	dialer := net.Dialer{
		Timeout:         config.ConnectTimeout / 2, // a host may have a second address
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: 2 * time.Second, Count: 3},
		Control:         limitRetransmission,
	}
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if connected.Load() {
			return nil, errCancelRefused
		}
		pgxConn, err := dialer.DialContext(ctx, network, address)
		conn.socket = &timedConn{Conn: pgxConn, opened: time.Now()}
		return conn.socket, err
	}
	db.trips.Add(1)
	pgxConn, err := pgx.ConnectConfig(ctx, config)
	connected.Store(true)
	normalizeRefusalCode(err)
	conn.Conn = pgxConn
	return conn, err
}

// countHosts returns the number of servers that a configuration names.
func countHosts(config *pgx.ConnConfig) int {
	type host struct {
		name string
		port uint16
	}
	all := map[host]bool{{config.Host, config.Port}: true}
	for _, other := range config.Fallbacks {
		all[host{other.Host, other.Port}] = true
	}
	return len(all)
}

// checkServer refuses servers that are too old, and those that only speak the protocol of
// PostgreSQL. They lack advisory locks, or repeat whole transactions, and ours print.
func (db *DB) checkServer(conn *connection) error {
	pgConn := conn.PgConn()
	version := pgConn.ParameterStatus("server_version")
	number, _, _ := strings.Cut(version, ".")
	major, _ := strconv.Atoi(number)
	const remedy = "use PostgreSQL 15 or newer"
	switch {
	case pgConn.ParameterStatus("crdb_version") != "", strings.Contains(version, "YB"):
		return &domain.Error{Code: domain.Unsupported, Text: "the server at " + db.location.label + " is not PostgreSQL", Remedy: remedy}
	case major < minServerVersion:
		return &domain.Error{Code: domain.Unsupported, Text: "the server at " + db.location.label + " is PostgreSQL " + version, Remedy: remedy}
	}
	return nil
}

// putBack takes back a connection.
func (db *DB) putBack(conn *connection) {
	conn.used = true
	db.mu.Lock()
	keep := !db.closed && !conn.broken && !conn.IsClosed() && (conn.pendingRollback != nil || conn.owesRollback || conn.PgConn().TxStatus() == 'I') && len(db.idle) < maxIdle
	if keep {
		db.idle = append(db.idle, conn)
		if conn.owesRollback {
			db.deferRollback(conn)
		}
	}
	db.mu.Unlock()
	if !keep {
		conn.close()
	}
}

// close ends a connection. If an answer is missing, it says no goodbye.
func (conn *connection) close() {
	conn.sendRollback()
	conn.socket.setTimeout(responseTimeout)
	if conn.broken || conn.awaitRollback() != nil {
		_ = conn.socket.Close()
	}
	_ = conn.Conn.Close(context.Background())
	<-conn.PgConn().CleanupDone()
}

// awaitRollback reads the answer to a rollback, if one is missing.
func (conn *connection) awaitRollback() error {
	response := conn.pendingRollback
	if response == nil {
		return nil
	}
	conn.pendingRollback = nil
	return response.Close()
}

// roundTrip runs one round trip. Limit is how long the server may be silent. Pgx gets a
// context that never ends, because it would send a cancel request then.
func (conn *connection) roundTrip(ctx context.Context, limit time.Duration, do func(context.Context) error) error {
	conn.socket.setTimeout(limit)
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		conn.socket.interrupt()
		close(interrupted)
	})
	err := conn.awaitRollback()
	if err == nil {
		err = do(context.Background())
	}
	if !stop() {
		<-interrupted
	}
	if err != nil && !isStatementError(err) || hasCode(err, "25006") { // a server that only lets read may have a successor
		conn.broken = true
	}
	return err
}
