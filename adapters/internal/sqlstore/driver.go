package sqlstore

import (
	"database/sql/driver"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/ports"
)

// Driver describes a database/sql driver of SQLite.
type Driver struct {
	// Connector returns a connector for the file at an absolute path. The file must
	// exist, because connections never create it.
	Connector func(path string) (driver.Connector, error)
	// WithMode is Connector with another mode than rw in the URI, and parameters after it.
	WithMode func(path, mode string) (driver.Connector, error)
	// Classify returns the code for an error of the driver, by its primary result code.
	// It returns Internal for other errors.
	Classify func(err error) domain.Code
}

// Options are options of a store. The zero value can be used.
type Options struct {
	// Warn is called with notes for a person, for example that an old database was
	// converted (STO-6). Each is one line without a newline. It can be called from any
	// goroutine that uses the store. Nil ignores them.
	Warn func(line string)
	// Expressions runs filters while a database of the old program is converted: only
	// matching items count as shown (STO-6). If it is nil, all items do.
	Expressions ports.Expressions
	// KeepLog leaves the write-ahead log to other processes. It is for a process that
	// may be killed at a deadline, such as a hook. See [Store.Leave].
	KeepLog bool
	// ContainerOnly allows changes in a folder that Docker Desktop shares with its host. Set it
	// only if the host never opens the database (STO-5).
	ContainerOnly bool
	handler       func(warning) // replaces Warn
}

type warning = trouble.Warning

func (o Options) warn(w warning) {
	switch {
	case o.handler != nil:
		o.handler(w)
	case o.Warn != nil && w.Shared:
		o.Warn(w.Text + ": " + w.Remedy)
	case o.Warn != nil:
		o.Warn(strings.TrimSuffix(w.Text+"; "+w.Remedy, "; "))
	}
}
