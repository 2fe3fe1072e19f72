package db

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/domain"
)

const (
	// responseTimeout is how long the server may stay silent after a query. For a query that may
	// wait for a lock, lockWait is added.
	responseTimeout = 10 * time.Second
	// cancelGrace is how long a round trip keeps waiting for its response after the context has
	// ended. Most responses arrive within that time, and then the connection remains usable.
	cancelGrace = 20 * time.Millisecond
	// minServerVersion is the oldest supported major version of PostgreSQL.
	minServerVersion = 15
)

// connection is a connection to the server, with the state that outlasts a transaction. One
// goroutine uses it at a time. While it is in DB.idle, DB.mu guards it.
type connection struct {
	*pgx.Conn
	statementUsage
	listening
	socket  *timedConn
	wasIdle bool // it has been idle, so the server may have closed it meanwhile
	broken  bool // it must not be reused, for example because a response is missing

	freeSlot      func() // frees its slot of DB.connections
	idleSince     time.Time
	lastAsked     time.Time // whether the server can write; zero if the address has no other server
	notReplicated bool      // the server has warned that a commit may not be on its standby

	pendingRollback *pgconn.MultiResultReader // a ROLLBACK was sent, and its response is still unread
	owesRollback    bool                      // a ROLLBACK is needed, and has not been sent yet
	rollbackTimer   *time.Timer               // sends the owed ROLLBACK; see deferRollback
}

// errNotReplicated means that an administrator has cancelled a commit's wait for the synchronous
// standby. The server then reports success, with only a warning.
var errNotReplicated = errors.New("the standby has not confirmed the commit")

// reuseOrConnect returns an idle connection, or opens one. It retries for up to lockWait while the
// server is starting or has too many clients.
func (db *DB) reuseOrConnect(ctx context.Context) (*connection, error) {
	for begun, delay := time.Now(), 10*time.Millisecond; ; delay *= 2 {
		if conn, err := db.takeIdle(ctx); conn != nil || err != nil {
			return conn, err
		}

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

// connectError describes a failed attempt to connect. If the server has accepted this process
// before, the code Denied is changed to IO, which counts as temporary. The server may only be in
// the middle of renewing a password or a certificate, for example during a restart.
func (db *DB) connectError(ctx context.Context, err error) error {
	err = db.describeError(ctx, "open", err)
	var known *domain.Error
	if db.serverHasResponded() && errors.As(err, &known) && known.Code == domain.Denied {
		known.Code = domain.IO
	}
	return err
}

// serverHasResponded reports whether this DB has ever read the server's time.
func (db *DB) serverHasResponded() bool { return !db.clock.Now().IsZero() }

// connConfig returns the configuration for a new connection. After the first contact with the
// server it parses the address again, so that a long-running process picks up a changed password.
func (db *DB) connConfig() *pgx.ConnConfig {
	if db.serverHasResponded() {
		if reparsed, err := parseAddress(db.location.address); err == nil {
			return reparsed.config
		}
	}
	return db.location.config.Copy()
}

// checkServer rejects PostgreSQL versions that are too old. It also rejects CockroachDB and
// YugabyteDB, which only share PostgreSQL's protocol. They lack advisory locks, or require the
// client to retry whole transactions. Our transactions cannot be retried, because they print
// output.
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

// inTransaction reports whether a transaction was open at the server's last response.
func (conn *connection) inTransaction() bool { return conn.PgConn().TxStatus() != 'I' }

// close closes the connection. If the connection is broken or a pending ROLLBACK fails, it closes
// the socket without sending the protocol's Terminate message.
func (conn *connection) close() {
	conn.takeBack()
	if conn.onClose != nil {
		conn.onClose()
	}
	conn.sendRollback()
	conn.socket.setTimeout(responseTimeout)
	if conn.broken || conn.awaitRollback() != nil {
		_ = conn.socket.Close()
	}
	_ = conn.Conn.Close(context.Background())
	<-conn.PgConn().CleanupDone()
}

// awaitRollback reads the response to an earlier ROLLBACK, if it is still unread.
func (conn *connection) awaitRollback() error {
	response := conn.pendingRollback
	if response == nil {
		return nil
	}
	conn.pendingRollback = nil
	return response.Close()
}

// roundTrip runs do, which makes one round trip. The server may be silent for at most limit. When
// ctx ends, the socket is interrupted. do gets a context that never ends, because pgx would
// otherwise send a cancel request.
func (conn *connection) roundTrip(ctx context.Context, limit time.Duration, do func(context.Context) error) error {
	conn.socket.setTimeout(limit)
	conn.socket.inTransaction.Store(conn.pendingRollback == nil && conn.inTransaction())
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
	if err == nil && conn.notReplicated {
		err = errNotReplicated
	}

	connectionFailed := err != nil && !isStatementError(err)
	serverIsReadOnly := hasCode(err, "25006") // a new connection may reach a new primary
	if connectionFailed || serverIsReadOnly || conn.notReplicated {
		conn.broken = true
	}
	return err
}
