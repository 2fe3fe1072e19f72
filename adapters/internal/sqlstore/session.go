package sqlstore

import (
	"context"

	"github.com/jmoiron/sqlx"

	"github.com/tundish-go/tundish/domain/inbox"
)

// connectionSettings has the settings that every statement needs, whatever the driver's defaults
// are. SQLite does not wait for locks, because lockWait does that and checks the
// context. It does not checkpoint by itself. It overwrites deleted data (STO-1). Without
// fullfsync, macOS leaves a commit in the drive's cache (STO-4).
const connectionSettings = busyTimeoutOff + `;
PRAGMA wal_autocheckpoint = 0;
PRAGMA synchronous = FULL;
PRAGMA fullfsync = ON;
PRAGMA foreign_keys = ON;
PRAGMA secure_delete = ON`

// How long SQLite itself waits for a lock: only in useLog.
const (
	busyTimeoutOff = "PRAGMA busy_timeout = 0"
	busyTimeoutOn  = "PRAGMA busy_timeout = 500"
)

// connection is a connection with its prepared statements. Only one goroutine at a time
// uses it.
type connection struct {
	raw            *sqlx.Conn
	file           *dbFile // the open file
	stmts          map[string]*statement
	parsedRules    map[string]rulesResult // parsed rules by their stored text
	commits        int64                  // transactions that were started here; SQLite reports only those of others
	ownersRepaired bool                   // it was checked together with the files next to it
	broken         bool                   // it may still be in a transaction and must not be used again
}

// statement is a prepared statement. To prepare a statement costs as much as to run it,
// so every statement is kept. SQLite prepares a statement again for every run if a
// parameter's value could change the plan: after LIMIT, and with = in a join or among
// several conditions. So the statements use ? + 0 and +? there, which the planner
// ignores.
type statement struct {
	*sqlx.Stmt
	open bool // its rows are being read, and another run would end them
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

// rulesResult has the rules of a stored text, or the reason why they cannot be used.
type rulesResult struct {
	rules inbox.Rules
	err   error
}

// maxParsedRules is how many texts of rules a session remembers.
const maxParsedRules = 20_000

// Rules implements [inbox.Tx]. A pull reads the same text twice, and a long process reads
// it for every pull.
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

// exec runs one or more statements that are not worth keeping.
func (c *connection) exec(ctx context.Context, query string, args ...any) error {
	_, err := c.raw.ExecContext(ctx, query, args...)
	return err
}

// readPragma reads a number with a kept statement. Like control, it ignores the end of ctx.
// Both take no time, and one driver starts a goroutine to watch a context.
func (c *connection) readPragma(ctx context.Context, query string, dest *int64) error {
	ctx = context.WithoutCancel(ctx)
	stmt, err := c.prepare(ctx, query)
	if err != nil {
		return err
	}
	return stmt.QueryRowContext(ctx).Scan(dest)
}

// execControl runs BEGIN, COMMIT and similar statements, which are kept.
func (c *connection) execControl(ctx context.Context, query string) error {
	ctx = context.WithoutCancel(ctx)
	stmt, err := c.prepare(ctx, query)
	if err != nil {
		return err
	}
	_, err = stmt.ExecContext(ctx)
	return err
}

// rollback ends a transaction, also if ctx has ended. SQLite may have ended it already,
// for example after a full disk, and then returns an error. The connection is not used
// again in this case. The error is for callers that want to continue with it.
func (c *connection) rollback(ctx context.Context) error {
	err := c.execControl(ctx, "ROLLBACK")
	if err != nil {
		c.broken = true
	}
	return err
}

// close closes the connection. It closes the statements first, because SQLite does not
// close a connection that has some, and database/sql does not know them.
func (c *connection) close() {
	for _, stmt := range c.stmts {
		_ = stmt.Close()
	}
	_ = c.raw.Close()
}
