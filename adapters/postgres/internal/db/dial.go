package db

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// nextServerDelay is how long a server of the address may take before the next one is tried beside
// it. A server that hangs must not use up the few seconds of a hook (PG-15).
const nextServerDelay = 300 * time.Millisecond

// errCancelRefused keeps pgx from opening a second connection to send a cancel request. Such a
// request can crash pgbouncer 1.18 for all its users, and our statements time out on their own
// (PG-9).
var errCancelRefused = errors.New("no cancel requests")

// dialResult is the outcome of connecting to one server.
type dialResult struct {
	conn      *connection // nil after an error
	preferred bool        // no other server can be a better choice
	err       error
}

// dial makes one attempt to connect to each server of the address, in order, until one is preferred.
// Without target_session_attrs, that is one that can write. If none is preferred, it returns the
// first that has accepted.
func (db *DB) dial(ctx context.Context) (*connection, error) {
	config := db.connConfig()
	config.Password = cmp.Or(db.location.passwordFromCallback(), config.Password)
	ctx, cancel := context.WithTimeout(ctx, config.ConnectTimeout)
	defer cancel()
	config.OnNotification = func(_ *pgconn.PgConn, n *pgconn.Notification) { db.notified(n.Payload) }
	db.trips.Add(1)

	waiting := splitByServer(config)
	if len(waiting) == 1 {
		only := dialServer(ctx, config)
		return only.conn, only.err
	}
	if config.ValidateConnect == nil {
		for _, server := range waiting {
			server.ValidateConnect = preferWritable
		}
	}
	var best dialResult
	var failures error
	results := make(chan dialResult)
	for running := 0; running > 0 || len(waiting) > 0; {
		var tryNext <-chan time.Time
		if len(waiting) > 0 {
			server := waiting[0]
			go func() { results <- dialServer(ctx, server) }()
			waiting, running, tryNext = waiting[1:], running+1, time.After(nextServerDelay)
		}
		select {
		case <-tryNext:
		case result := <-results:
			running--
			failures = errors.Join(failures, result.err)
			best = keepBetter(best, result)
		}
		if best.preferred {
			waiting = nil
			cancel()
		}
	}
	if best.conn == nil {
		return nil, failures
	}
	best.conn.lastAsked = time.Now()
	return best.conn, nil
}

// errNotWritable is the result of preferWritable for a standby, or a server that was made read-only.
var errNotWritable = errors.New("the server is read-only")

// preferWritable asks the server whether it can write. The settings that come with a new connection
// do not tell, because a pooler repeats those of its own first connection.
func preferWritable(ctx context.Context, server *pgconn.PgConn) error {
	err := pgconn.ValidateConnectTargetSessionAttrsReadWrite(ctx, server)
	if errors.Is(err, pgconn.ErrReadOnlyConnection) {
		return errNotWritable
	}
	return err
}

// keepBetter returns the better of two results, or else the earlier. It closes the other's connection.
func keepBetter(earlier, later dialResult) dialResult {
	better, worse := earlier, later
	if earlier.conn == nil || later.preferred && !earlier.preferred {
		better, worse = later, earlier
	}
	if worse.conn != nil {
		worse.conn.close()
	}
	return better
}

// splitByServer returns a configuration for each server in config. A server appears in config twice
// if it is tried both with and without TLS.
func splitByServer(config *pgx.ConnConfig) (servers []*pgx.ConnConfig) {
	first := &pgconn.FallbackConfig{Host: config.Host, Port: config.Port, TLSConfig: config.TLSConfig}
	for _, way := range append([]*pgconn.FallbackConfig{first}, config.Fallbacks...) {
		i := slices.IndexFunc(servers, func(s *pgx.ConnConfig) bool { return s.Host == way.Host && s.Port == way.Port })
		if i >= 0 {
			servers[i].Fallbacks = append(servers[i].Fallbacks, way)
			continue
		}
		server := config.Copy()
		server.Host, server.Port, server.TLSConfig, server.Fallbacks = way.Host, way.Port, way.TLSConfig, nil
		servers = append(servers, server)
	}
	return servers
}

// requiresTLS reports whether a server of config is tried only with TLS.
func requiresTLS(config *pgx.ConnConfig) bool {
	isPlain := func(way *pgconn.FallbackConfig) bool { return way.TLSConfig == nil }
	return slices.ContainsFunc(splitByServer(config), func(server *pgx.ConnConfig) bool {
		return server.TLSConfig != nil && !slices.ContainsFunc(server.Fallbacks, isPlain)
	})
}

// dialServer connects to the one server of config, which it changes.
func dialServer(ctx context.Context, config *pgx.ConnConfig) dialResult {
	conn := &connection{}
	var finished atomic.Bool
	defer finished.Store(true)
	dialer := net.Dialer{
		Timeout:         config.ConnectTimeout / 2, // leave time for a host's second IP address
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: 2 * time.Second, Count: 3},
		Control:         limitRetransmission,
	}
	config.DialFunc = func(dialCtx context.Context, network, address string) (net.Conn, error) {
		if finished.Load() {
			return nil, errCancelRefused
		}
		if ctx.Err() != nil { // pgx would cancel the query of target_session_attrs
			return nil, ctx.Err()
		}
		netConn, err := dialer.DialContext(dialCtx, network, address)
		if err != nil {
			return nil, err
		}
		conn.socket = &timedConn{Conn: netConn, opened: time.Now()}
		return conn.socket, nil
	}
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		conn.notReplicated = conn.notReplicated || notice.Routine == "SyncRepWaitForLSN"
	}

	preferred := true
	validate := config.ValidateConnect // from target_session_attrs, or preferWritable
	config.ValidateConnect = func(ctx context.Context, server *pgconn.PgConn) error {
		if validate == nil {
			return nil
		}
		err := validate(ctx, server)
		if _, ok := errors.AsType[*pgconn.NotPreferredError](err); ok || errors.Is(err, errNotWritable) {
			preferred, err = false, nil
		}
		return err
	}

	var err error
	if conn.Conn, err = pgx.ConnectConfig(ctx, config); err != nil {
		normalizeRefusalCode(err)
		return dialResult{err: err}
	}
	acceptEscapedBytea(conn.TypeMap())
	return dialResult{conn: conn, preferred: preferred}
}
