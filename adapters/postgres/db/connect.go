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
	// silence is how long a server may take to answer one question. The wait for a lock
	// comes on top of it.
	silence = 10 * time.Second
	// grace is how long an answer is still awaited when the context has ended. Most come
	// in time, and the connection stays usable.
	grace = 20 * time.Millisecond
	// oldest is the first version of PostgreSQL that works.
	oldest = 15
)

// link is a connection. One goroutine uses it at a time.
type link struct {
	*pgx.Conn
	statements
	wire   *wire
	used   bool // it has worked before, so the server may have ended it meanwhile
	broken bool // an answer is missing, or others cannot use it

	rollback     *pgconn.MultiResultReader // its answer is not read yet
	owesRollback bool                      // it is not even sent
	lingers      *time.Timer               // sends it
}

// errCancel refuses the connections on which pgx wants to send cancel requests. They can
// end pgbouncer 1.18 for all its users, and our statements end by themselves (PG-9).
var errCancel = errors.New("no cancel requests")

// take returns a free connection, an old one if possible.
func (db *DB) take(ctx context.Context) (*link, error) {
	db.mu.Lock()
	if db.closed {
		db.mu.Unlock()
		return nil, storage.ErrClosed
	}
	if n := len(db.idle); n > 0 {
		l := db.idle[n-1]
		db.idle = db.idle[:n-1]
		db.mu.Unlock()
		return l, nil
	}
	db.mu.Unlock()
	return db.connect(ctx)
}

// connect opens a connection. It waits for a server that is just starting, or that has too
// many clients.
func (db *DB) connect(ctx context.Context) (*link, error) {
	for begun, nap := time.Now(), 10*time.Millisecond; ; nap *= 2 {
		l, err := db.dial(ctx)
		if err == nil {
			if err = db.checkServer(l); err != nil {
				l.close()
				return nil, err
			}
			db.distant.Store(l.distant())
			return l, nil
		}
		if !acceptsSoon(err) || time.Since(begun)+nap > lockWait {
			return nil, db.refused(ctx, err)
		}
		select {
		case <-ctx.Done():
			return nil, db.ended(ctx, "open")
		case <-time.After(nap):
		}
	}
}

// refused describes why there is no connection. If the server has accepted this process
// before, it may do so again, as after a restart: passwords and certificates are renewed.
func (db *DB) refused(ctx context.Context, err error) error {
	err = db.fail(ctx, "open", err)
	var known *domain.Error
	if db.worked() && errors.As(err, &known) && known.Code == domain.Denied {
		known.Code = domain.IO
	}
	return err
}

// worked reports whether the server has answered this process before.
func (db *DB) worked() bool { return !db.clock.Now().IsZero() }

// settings returns how to connect. A process that stays reads the password again, which may
// be a new one.
func (db *DB) settings() *pgx.ConnConfig {
	if db.worked() {
		if at, err := parse(db.at.text); err == nil {
			return at.config
		}
	}
	return db.at.config.Copy()
}

func (db *DB) dial(ctx context.Context) (*link, error) {
	l := &link{}
	var connected atomic.Bool
	config := db.settings()
	config.Password = cmp.Or(db.at.givenPassword(), config.Password)
	ctx, cancel := context.WithTimeout(ctx, config.ConnectTimeout)
	defer cancel()
	config.ConnectTimeout /= time.Duration(hosts(config)) // pgx gives it to each of them
	dialer := net.Dialer{
		Timeout:         config.ConnectTimeout / 2, // a host may have a second address
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: 2 * time.Second, Count: 3},
		Control:         limitRetransmission,
	}
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if connected.Load() {
			return nil, errCancel
		}
		conn, err := dialer.DialContext(ctx, network, address)
		l.wire = &wire{Conn: conn, opened: time.Now()}
		return l.wire, err
	}
	db.trips.Add(1)
	conn, err := pgx.ConnectConfig(ctx, config)
	connected.Store(true)
	recode(err)
	l.Conn = conn
	return l, err
}

// hosts returns the number of servers that a configuration names.
func hosts(config *pgx.ConnConfig) int {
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
func (db *DB) checkServer(l *link) error {
	conn := l.PgConn()
	version := conn.ParameterStatus("server_version")
	number, _, _ := strings.Cut(version, ".")
	major, _ := strconv.Atoi(number)
	const remedy = "use PostgreSQL 15 or newer"
	switch {
	case conn.ParameterStatus("crdb_version") != "", strings.Contains(version, "YB"):
		return &domain.Error{Code: domain.Unsupported, Text: "the server at " + db.at.label + " is not PostgreSQL", Remedy: remedy}
	case major < oldest:
		return &domain.Error{Code: domain.Unsupported, Text: "the server at " + db.at.label + " is PostgreSQL " + version, Remedy: remedy}
	}
	return nil
}

// put takes back a connection.
func (db *DB) put(l *link) {
	l.used = true
	db.mu.Lock()
	keep := !db.closed && !l.broken && !l.IsClosed() && (l.rollback != nil || l.owesRollback || l.PgConn().TxStatus() == 'I') && len(db.idle) < maxIdle
	if keep {
		db.idle = append(db.idle, l)
		if l.owesRollback {
			db.linger(l)
		}
	}
	db.mu.Unlock()
	if !keep {
		l.close()
	}
}

// close ends a connection. If an answer is missing, it says no goodbye.
func (l *link) close() {
	l.sendRollback()
	l.wire.allow(silence)
	if l.broken || l.rolledBack() != nil {
		_ = l.wire.Close()
	}
	_ = l.Conn.Close(context.Background())
	<-l.PgConn().CleanupDone()
}

// rolledBack reads the answer to a rollback, if one is missing.
func (l *link) rolledBack() error {
	answer := l.rollback
	if answer == nil {
		return nil
	}
	l.rollback = nil
	return answer.Close()
}

// exchange runs one round trip. Limit is how long the server may be silent. Pgx gets a
// context that never ends, because it would send a cancel request then.
func (l *link) exchange(ctx context.Context, limit time.Duration, do func(context.Context) error) error {
	l.wire.allow(limit)
	cut := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		l.wire.cut()
		close(cut)
	})
	err := l.rolledBack()
	if err == nil {
		err = do(context.Background())
	}
	if !stop() {
		<-cut
	}
	if err != nil && !answered(err) || hasCode(err, "25006") { // a server that only lets read may have a successor
		l.broken = true
	}
	return err
}
