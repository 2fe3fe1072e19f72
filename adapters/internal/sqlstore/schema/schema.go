// Package schema contains the SQL files that define the tables of the SQLite store.
//
// The schema consists of a core and four optional parts. SQLite parses the whole schema whenever a process
// starts, so each table slows down every hook. A part is therefore created only by the first transaction that
// writes to it, and until then no statement uses its tables.
//
// A file's name has the version that introduced it and the part that it belongs to, as in 0006_outbox.sql. A
// migration runs the newer files of the parts that exist, and creating a part runs all of its files. Never
// change a released file, because existing databases have run it. Add one with the next number, and raise [Latest].
//
// Begin a file with a comment that says what it is for. Begin each CREATE and DROP statement on a new line, so
// that [Part.Objects] finds it. Do not rename a table, because SQLite would rewrite the views and foreign keys
// of an application that shares the file.
package schema

import (
	"embed"
	"fmt"
)

// These versions are stored in the file's header, as user_version. Version 1 is that of tundish 0.1.2, whose
// tables were different.
const (
	First  = 2
	Latest = 6
)

//go:embed *.sql
var files embed.FS

// Part is a group of tables that are created together.
type Part uint8

// The parts. Every database has Core, and each of the others depends only on Core.
const (
	Core     Part = iota
	Outbox        // prompts and their lanes
	Times         // expiry times, scheduled messages and the notes of acks
	Lines         // order by key
	Failures      // the failed attempts of jobs
)

// Parts returns all parts, in the order in which a migration runs their files.
func Parts() []Part { return []Part{Core, Outbox, Times, Lines, Failures} }

// String returns the name that the part has in file names.
func (p Part) String() string {
	return [...]string{Core: "core", Outbox: "outbox", Times: "times", Lines: "lines", Failures: "failures"}[p]
}

// Marker returns a column that shows that a database has the part. The table alone would not, because an
// application may have a table of the same name. No version may remove that column.
func (p Part) Marker() (table, column string) {
	marker := [...]struct{ table, column string }{
		Core:     {"binding", "subscription_id"},
		Outbox:   {"outbox_entry", "send_token"},
		Times:    {"scheduled", "made_ms"},
		Lines:    {"line", "waits"},
		Failures: {"tundish_failure", "item_id"},
	}[p]
	return marker.table, marker.column
}

// Change returns the SQL that brings the part from the previous version to version, or "" if that version
// does not change the part.
func (p Part) Change(version int64) string {
	script, _ := files.ReadFile(fmt.Sprintf("%04d_%s.sql", version, p)) // it fails only if there is no such file
	return string(script)
}

// Creation returns the SQL that creates the part as it is in version.
func (p Part) Creation(version int64) (script string) {
	for v := int64(First); v <= version; v++ {
		script += p.Change(v)
	}
	return script
}
