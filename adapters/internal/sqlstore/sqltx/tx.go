// Package sqltx defines the transaction interface that package sqlstore provides to its subpackages
// inbox and outbox.
package sqltx

import "github.com/jmoiron/sqlx"

// Tx is a transaction. After its first failure, every method returns that error. If the database
// does not exist, queries find no rows.
//
// Select and Get map columns as sqlx does: a column fills the field with the same name in lower
// case, or with a matching db tag. Scan maps columns by position. Use Scan for long results, and
// for queries that every hook or publish runs, because reflection is too slow for a short-lived
// process.
type Tx interface {
	// Select reads all rows into dest, a pointer to a slice.
	Select(dest any, query string, args ...any) error
	// Get reads the first row into dest. found is false if there is none.
	Get(dest any, query string, args ...any) (found bool, err error)
	// Scan reads the rows one by one into dest, and calls next after each, until next
	// returns false or an error.
	Scan(query string, args, dest []any, next func() (more bool, err error)) error
	// Exec runs a statement and returns the number of changed rows.
	Exec(query string, args ...any) (changed int64, err error)
	// Insert is like Exec, but also returns the id of the last inserted row. The id is meaningless
	// if no row was inserted.
	Insert(query string, args ...any) (changed, id int64, err error)
	// AddIndex creates an index that belongs to no schema version, unless its name is in use. definition is what
	// follows the table in the statement.
	AddIndex(name, table, definition string) error
}

// NamedExec is like [Tx.Exec], but takes the statement's named parameters from the fields of row.
func NamedExec(t Tx, query string, row any) (changed int64, err error) {
	query, args, err := sqlx.Named(query, row)
	if err != nil {
		return 0, err
	}
	return t.Exec(query, args...)
}
