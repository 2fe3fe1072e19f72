package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// state says what is at the path.
type state uint8

const (
	ours       state = iota // a database of tundish with a schema that is new enough
	empty                   // nothing, or a database without tables
	outdated                // a database of tundish with an older schema
	version012              // a database of the old program, which must be converted
)

// purpose says what a transaction is for.
type purpose struct {
	op     string // for errors
	write  bool
	makes  bool  // create what is missing; otherwise there is nothing to do then
	schema int64 // the lowest version that it needs
}

// The purposes for inbox and outbox. SQLite reads the whole schema at every start, so
// the tables of the outbox are created when they are first written to.
func reading(schema int64) purpose { return purpose{op: "read", schema: schema} }

func writing(schema int64) purpose {
	return purpose{op: "write to", write: true, makes: true, schema: schema}
}

// begin starts a transaction. If necessary, it first creates, migrates or converts the
// database. It returns nil if the database does not exist and the purpose does not
// create it (CMD-5).
func (s *Store) begin(ctx context.Context, p purpose) (*tx, error) {
	wait := s.lockWait()
	for {
		if over(ctx) {
			return nil, ended(ctx, p.op, s.path)
		}
		if s.closed.Load() {
			return nil, storage.ErrClosed // and create no file
		}
		if there, err := s.prepareFile(ctx, p); err != nil || !there {
			return nil, err
		}
		if err := s.writable(); p.write && err != nil {
			return nil, err
		}
		var sess *session
		err := wait.lock(ctx, p.op, func() (err error) {
			sess, err = s.take(ctx)
			return err
		})
		if err != nil {
			return nil, err
		}
		version, ok, err := s.start(ctx, wait, sess, p)
		if err != nil || !ok {
			s.put(sess)
			return nil, err
		}
		t := &tx{ctx: ctx, s: s, sess: sess, op: p.op, schema: version}
		if sess.file == s.current() {
			return t, nil
		}
		t.release() // the file was replaced while it waited for the lock
	}
}

// prepareFile checks the file at the path, and creates one if the purpose needs it.
// There is false if there is nothing to work on.
func (s *Store) prepareFile(ctx context.Context, p purpose) (there bool, err error) {
	file := s.current()
	s.closeReplaced(ctx, file)
	if file != nil && file.ours.Load() {
		return true, nil
	}
	there, err = s.exists()
	switch {
	case err != nil || there:
		return there, err
	case !p.makes:
		return false, nil
	case s.served.Load():
		return s.awaitFile(ctx)
	}
	return true, s.makeFile()
}

// start begins a transaction in sess and returns the version of the schema. Ok is false
// if there is no database.
func (s *Store) start(ctx context.Context, wait *lockWait, sess *session, p purpose) (version int64, ok bool, err error) {
	mode := "BEGIN"
	if p.write {
		mode = "BEGIN IMMEDIATE"
	}
	for {
		var found state
		wait.queues = p.write
		err := wait.lock(ctx, p.op, func() (err error) {
			found, version, err = s.look(ctx, sess, mode, p.schema)
			return err
		})
		if err != nil {
			return 0, false, err
		}
		if found == ours {
			again, err := s.settle(ctx, wait, sess, p.write)
			if err != nil || !again {
				return version, err == nil, err
			}
			continue
		}
		if err := sess.rollback(ctx); err != nil {
			return 0, false, s.fail(ctx, p.op, err)
		}
		switch {
		case found == version012:
			err = s.upgrade012(ctx, wait, sess)
		case !p.makes:
			return 0, false, nil
		case found == outdated:
			err = s.migrate(ctx, wait, sess, version, p.schema)
		default:
			err = s.create(ctx, wait, sess, p.schema)
		}
		if err != nil {
			return 0, false, err
		}
		wait = s.lockWait() // the earlier wait had another reason
	}
}

// look begins a transaction and checks what it sees. After an error, there is no
// transaction.
func (s *Store) look(ctx context.Context, sess *session, mode string, least int64) (state, int64, error) {
	if err := sess.control(ctx, mode); err != nil {
		// Only after a refused lock is it certain that nothing has begun.
		sess.broken = s.classify(err) != domain.Busy
		return 0, 0, err
	}
	found, version, err := s.inspect(ctx, sess, least)
	if err != nil {
		_ = sess.rollback(ctx)
	}
	return found, version, err
}

// settle completes the first check of a database, in the same transaction. If the
// database is not in WAL mode, such as a copy that VACUUM has made, the first writer
// changes that. Again says that the transaction was given up for this.
func (s *Store) settle(ctx context.Context, wait *lockWait, sess *session, write bool) (again bool, err error) {
	if !sess.settled {
		s.repairOwners()
		sess.settled = true
	}
	sess.file.ours.Store(true)
	s.served.Store(true)
	if !write || sess.file.logged.Load() {
		return false, nil
	}
	var mode string
	if err := sess.conn.GetContext(ctx, &mode, "PRAGMA journal_mode"); err != nil {
		_ = sess.rollback(ctx)
		return false, s.fail(ctx, "open", err)
	}
	sess.file.logged.Store(mode == "wal")
	if mode == "wal" {
		return false, nil
	}
	if err := sess.rollback(ctx); err != nil {
		return false, s.fail(ctx, "open", err)
	}
	return true, s.useLog(ctx, wait, sess)
}

// inspect finds out what the current transaction sees, and returns an error if it is
// not from tundish (STO-5). A schema below least is outdated. After the first check of
// a file, only its schema can change.
func (s *Store) inspect(ctx context.Context, sess *session, least int64) (state, int64, error) {
	var version int64
	if err := sess.pragma(ctx, "PRAGMA user_version", &version); err != nil {
		return 0, 0, err
	}
	if sess.file.ours.Load() && version >= least && version <= schemaVersion {
		return ours, version, nil
	}
	var application int64
	if err := sess.pragma(ctx, "PRAGMA application_id", &application); err != nil {
		return 0, 0, err
	}
	switch {
	case application == applicationID && version > schemaVersion:
		return 0, 0, s.newer(version)
	case application == applicationID && version >= least:
		return ours, version, nil
	case application == applicationID && version >= inboxSchema:
		return outdated, version, nil
	case application == 0 && version <= oldVersion:
		return s.unmarked(ctx, sess, version)
	}
	return 0, 0, s.foreign("is the database of another application")
}

// unmarked distinguishes an empty database from one of the old program. Neither has an
// application id. A database of somebody else may have only a view and no table.
func (s *Store) unmarked(ctx context.Context, sess *session, version int64) (state, int64, error) {
	var all int
	var tables string
	err := sess.conn.QueryRowContext(ctx, `
SELECT COUNT(*), json_group_array(name) FILTER (WHERE type = 'table') FROM (SELECT type, name FROM sqlite_schema ORDER BY name)`,
	).Scan(&all, &tables)
	if err != nil {
		return 0, 0, err
	}
	switch {
	case version == 0 && all == 0:
		return empty, version, nil
	case version == oldVersion && tables == oldTables:
		return version012, version, nil
	}
	return 0, 0, s.foreign("is the database of another application")
}
