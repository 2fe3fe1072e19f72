package sqlstore

import (
	"context"
	"database/sql/driver"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/migration"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/ports"
)

// Driver adapts a database/sql driver for SQLite to the store.
type Driver struct {
	// Connector returns a connector for the file at an absolute path. The file must
	// exist, because connections never create it.
	Connector func(path string) (driver.Connector, error)
	// WithMode is like Connector, but uses mode instead of "rw" as the URI's mode parameter.
	// Further URI parameters may be appended to mode.
	WithMode func(path, mode string) (driver.Connector, error)
	// CopyPages copies a database to the empty file at path, with SQLite's online backup API and [CopyInSteps].
	// source is the driver's own connection, and is in a read transaction. The copy is closed on return.
	CopyPages func(ctx context.Context, source any, path string) error
	// Classify maps an error of the driver to a [domain.Code], based on SQLite's primary result
	// code. It returns Internal for an error that does not come from the driver.
	Classify func(err error) domain.Code
	// ExtendedCode returns SQLite's extended result code of an error, or 0 for one that does not come from the
	// driver. It may be nil.
	ExtendedCode func(err error) int
}

// mayHaveCommitted reports whether a COMMIT that has failed with err may be whole in the log. Only a failed write
// shows that it is not, and SQLite reports a write to a full disk with a code of its own.
func (d Driver) mayHaveCommitted(err error) bool {
	const failedWrite = 778 // SQLITE_IOERR_WRITE
	isFailedWrite := d.ExtendedCode != nil && d.ExtendedCode(err) == failedWrite
	return d.Classify(err) == domain.IO && !isFailedWrite
}

// Options configures a store. The zero value is valid.
type Options struct {
	// Warn receives notes for the user, for example that an old database was converted (STO-6).
	// Each note is one line without a newline. Warn may be called from any goroutine that uses the
	// store. If it is nil, notes are dropped.
	Warn func(line string)
	// Expressions evaluates filters while a database of tundish 0.1.2 is converted, so that only
	// matching items are recorded as shown (STO-6). If it is nil, all items match.
	Expressions ports.Expressions
	// KeepLog leaves checkpoints of the write-ahead log to other processes. Set it in a process
	// that may be killed at a deadline, such as a hook. See [Store.Leave]. Such a process
	// also begins no change on a full disk.
	KeepLog bool
	// ContainerOnly allows changes in a folder that Docker Desktop or virtiofs
	// shares with the host. Set it only if the host never opens the database (STO-5).
	ContainerOnly bool
	// HandleWarning receives the notes in place of Warn, with their parts apart. It serves tundish's own programs.
	HandleWarning func(trouble.Warning)
	// Migration limits the migration of a file of an earlier release. It serves tundish's own programs.
	Migration migration.Policy
}

type warning = trouble.Warning

func (o Options) warn(w warning) {
	switch {
	case o.HandleWarning != nil:
		o.HandleWarning(w)
	case o.Warn != nil:
		o.Warn(w.Line())
	}
}
