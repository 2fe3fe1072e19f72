// Package inbox has the tables of the inbox and their SQL. Package sqlstore opens the
// database, waits for its lock and provides the transactions.
package inbox

import (
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Tx is a transaction on a database with the tables of [Schema].
type Tx interface {
	sqltx.Tx
	// HasV4 reports whether the database has the tables of [SchemaV4] too.
	HasV4() bool
	// CreateV4 creates them, if necessary.
	CreateV4() error
	// Rules parses the stored rules of a subscription to queue. Broken says why they
	// cannot be used.
	Rules(text, queue string) (rules inbox.Rules, broken string)
	Version() (any, error) // see Reader.Version
	Content() (any, error) // see Reader.Content
}

// Reader reads in one transaction.
type Reader struct{ tx Tx }

// Writer is a reader that can also write.
type Writer struct{ Reader }

var (
	_ storage.ArchiveReader = Reader{}
	_ storage.ArchiveWriter = Writer{}
)

// NewReader returns a reader for a transaction.
func NewReader(t Tx) Reader { return Reader{t} }

// NewWriter returns a writer for a transaction.
func NewWriter(t Tx) Writer { return Writer{Reader{t}} }

// Version returns a value for the content of the database. If two values of one store
// are equal, nothing was committed between them. If they differ, something may have
// changed. Call it before the first change of a transaction.
func (r Reader) Version() (any, error) { return r.tx.Version() }

// Content returns a value that stays equal as long as each id means the same row.
func (r Reader) Content() (any, error) { return r.tx.Content() }
