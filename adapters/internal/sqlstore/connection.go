package sqlstore

import (
	"context"

	"github.com/jmoiron/sqlx"

	"github.com/tundish-go/tundish/domain/inbox"
)

// connectionSettings overrides the driver's defaults on each new connection. SQLite must not wait
// for locks, because lockWaiter does that and honors the context. It must not checkpoint on its own
// (see checkpoint.go). It overwrites deleted data (STO-1). Without fullfsync, macOS would leave a
// commit in the drive's cache (STO-4). The page size applies only to new files (STO-11.6).
const connectionSettings = busyTimeoutOff + `;
PRAGMA page_size = 2048;
PRAGMA wal_autocheckpoint = 0;
PRAGMA synchronous = FULL;
PRAGMA fullfsync = ON;
PRAGMA foreign_keys = ON;
PRAGMA secure_delete = ON`

// These statements switch SQLite's own waiting for locks off and on. Only enableWAL switches it on.
const (
	busyTimeoutOff = "PRAGMA busy_timeout = 0"
	busyTimeoutOn  = "PRAGMA busy_timeout = 500"
)

// connection is an SQLite connection with its caches. One goroutine uses it at a time.
type connection struct {
	raw            *sqlx.Conn
	file           *dbFile                // the file that the connection has open
	stmts          map[string]*statement  // prepared statements, by their SQL
	parsedRules    map[string]rulesResult // by the stored text of the rules
	parts          partCache              // the optional parts that the database has or lacks
	commits        int64                  // commits on this connection, which data_version does not count
	ownersRepaired bool                   // repairOwners has run since the connection was opened
	holdsLog       bool                   // it is in WAL mode, and file.log counts it
	broken         bool                   // it may still be in a transaction, and must not be reused
}

// statement is a cached prepared statement. Preparing a statement costs as much as running it, so
// all are cached.
//
// SQLite prepares a statement again for each run if a parameter's value could change the plan. That
// is the case after LIMIT, and for = in a join or among several conditions. Our statements hide
// such values from the planner:
//
//	LIMIT ? + 0
//	name = +?
type statement struct {
	*sqlx.Stmt
	open bool // its rows are being read; running it again would close that result
}

func (c *connection) prepare(ctx context.Context, query string) (*statement, error) {
	if stmt, ok := c.stmts[query]; ok {
		return stmt, nil
	}
	stmt, err := c.raw.PreparexContext(ctx, query)
	if err != nil {
		return nil, err
	}
	kept := &statement{Stmt: stmt}
	c.stmts[query] = kept
	return kept, nil
}

// rulesResult is the result of parsing a subscription's stored rules.
type rulesResult struct {
	rules inbox.Rules
	err   error
}

// maxParsedRules is the number of cached rulesResults at which a connection clears its cache.
const maxParsedRules = 20_000

// Rules implements [inbox.Tx]. It caches the result, because a pull parses the same text twice, and
// a long-running process does so for every pull.
func (t *tx) Rules(text, queue string) (rules inbox.Rules, broken string) {
	conn := t.conn
	p, ok := conn.parsedRules[text]
	if !ok {
		p.rules, p.err = inbox.ParseRules(text)
		if conn.parsedRules == nil || len(conn.parsedRules) == maxParsedRules {
			conn.parsedRules = map[string]rulesResult{}
		}
		conn.parsedRules[text] = p
	}
	return inbox.RulesFor(queue, p.rules, p.err)
}

// exec runs one or more statements without caching them.
func (c *connection) exec(ctx context.Context, query string, args ...any) error {
	_, err := c.raw.ExecContext(ctx, query, args...)
	return err
}

// readPragma runs query as a cached statement, and stores the resulting number in dest. Like
// execControl, it ignores the cancellation of ctx. These statements finish at once, and one of the
// two drivers would start a goroutine just to watch the context.
func (c *connection) readPragma(ctx context.Context, query string, dest *int64) error {
	ctx = context.WithoutCancel(ctx)
	stmt, err := c.prepare(ctx, query)
	if err != nil {
		return err
	}
	return stmt.QueryRowContext(ctx).Scan(dest)
}

// execControl runs a transaction control statement, such as BEGIN or COMMIT, and caches it.
func (c *connection) execControl(ctx context.Context, query string) error {
	ctx = context.WithoutCancel(ctx)
	stmt, err := c.prepare(ctx, query)
	if err != nil {
		return err
	}
	_, err = stmt.ExecContext(ctx)
	return err
}

// rollback ends the transaction, even if ctx has ended. It fails if SQLite has already rolled back,
// for example because the disk is full, and then marks the connection as broken. Only callers that
// go on using the connection need to check the error.
func (c *connection) rollback(ctx context.Context) error {
	err := c.execControl(ctx, "ROLLBACK")
	if err != nil {
		c.broken = true
	}
	return err
}

// close closes the statements and then the connection. SQLite does not close a connection that has
// statements, and database/sql does not track these.
func (c *connection) close() {
	done, err := c.prepareToClose()
	if err != nil {
		return // closing could destroy the commits of others
	}
	defer done()

	if c.holdsLog {
		c.file.log.release()
	}
	for _, stmt := range c.stmts {
		_ = stmt.Close()
	}
	_ = c.raw.Close()
}
