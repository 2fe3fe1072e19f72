package sqlstore

import (
	"context"

	"github.com/jmoiron/sqlx"

	"github.com/tundish-go/tundish/domain/inbox"
)

// setup has the settings that every statement needs, whatever the driver's defaults
// are. SQLite does not wait for locks, because lockWait does that and checks the
// context. It does not checkpoint by itself. It overwrites deleted data (STO-1). Without
// fullfsync, macOS leaves a commit in the drive's cache (STO-4).
const setup = noTimeout + `;
PRAGMA wal_autocheckpoint = 0;
PRAGMA synchronous = FULL;
PRAGMA fullfsync = ON;
PRAGMA foreign_keys = ON;
PRAGMA secure_delete = ON`

// How long SQLite itself waits for a lock: only in useLog.
const (
	noTimeout   = "PRAGMA busy_timeout = 0"
	longTimeout = "PRAGMA busy_timeout = 500"
)

// session is a connection with its prepared statements. Only one goroutine at a time
// uses it.
type session struct {
	conn    *sqlx.Conn
	file    *dbFile // the open file
	stmts   map[string]*statement
	known   map[string]parsed // parsed rules by their stored text
	commits int64             // transactions that were started here; SQLite reports only those of others
	settled bool              // it was checked together with the files next to it
	broken  bool              // it may still be in a transaction and must not be used again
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

func (s *session) prepare(ctx context.Context, query string) (*statement, error) {
	if stmt, ok := s.stmts[query]; ok {
		return stmt, nil
	}
	stmt, err := s.conn.PreparexContext(ctx, query)
	if err != nil {
		return nil, err
	}
	kept := &statement{Stmt: stmt}
	s.stmts[query] = kept
	return kept, nil
}

// parsed has the rules of a stored text, or the reason why they cannot be used.
type parsed struct {
	rules inbox.Rules
	err   error
}

// maxKnown is how many texts of rules a session remembers.
const maxKnown = 20_000

// Rules implements [inbox.Tx]. A pull reads the same text twice, and a long process reads
// it for every pull.
func (t *tx) Rules(text, queue string) (rules inbox.Rules, broken string) {
	s := t.sess
	p, ok := s.known[text]
	if !ok {
		p.rules, p.err = inbox.ParseRules(text)
		if s.known == nil || len(s.known) == maxKnown {
			s.known = map[string]parsed{}
		}
		s.known[text] = p
	}
	return inbox.RulesFor(queue, p.rules, p.err)
}

// exec runs one or more statements that are not worth keeping.
func (s *session) exec(ctx context.Context, query string, args ...any) error {
	_, err := s.conn.ExecContext(ctx, query, args...)
	return err
}

// pragma reads a number with a kept statement. Like control, it ignores the end of ctx.
// Both take no time, and one driver starts a goroutine to watch a context.
func (s *session) pragma(ctx context.Context, query string, dest *int64) error {
	ctx = context.WithoutCancel(ctx)
	stmt, err := s.prepare(ctx, query)
	if err != nil {
		return err
	}
	return stmt.QueryRowContext(ctx).Scan(dest)
}

// control runs BEGIN, COMMIT and similar statements, which are kept.
func (s *session) control(ctx context.Context, query string) error {
	ctx = context.WithoutCancel(ctx)
	stmt, err := s.prepare(ctx, query)
	if err != nil {
		return err
	}
	_, err = stmt.ExecContext(ctx)
	return err
}

// rollback ends a transaction, also if ctx has ended. SQLite may have ended it already,
// for example after a full disk, and then returns an error. The connection is not used
// again in this case. The error is for callers that want to continue with it.
func (s *session) rollback(ctx context.Context) error {
	err := s.control(ctx, "ROLLBACK")
	if err != nil {
		s.broken = true
	}
	return err
}

// close closes the connection. It closes the statements first, because SQLite does not
// close a connection that has some, and database/sql does not know them.
func (s *session) close() {
	for _, stmt := range s.stmts {
		_ = stmt.Close()
	}
	_ = s.conn.Close()
}
