// Package migration has the types with which tundish's programs limit the migration of an SQLite file, and
// learn what has become of it.
package migration

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Policy limits the migration that a store runs when it finds a file of an earlier release. The zero value
// sets no limit.
type Policy struct {
	// MaxBytes, unless it is 0, is the size of the largest file to migrate, including its log.
	MaxBytes int64
	// Deadline, unless it is zero, ends a migration even if the context of its transaction lasts longer.
	Deadline time.Time
	// InPlace makes a read fail if the file cannot be changed. Otherwise it uses a migrated temporary copy.
	InPlace bool
	// Done, unless it is nil, is called after this store has migrated the file, in place of a warning.
	Done func(Result)
}

// Result describes a committed migration.
type Result struct {
	Path     string // the database
	Copy     string // the file that holds its content from before the migration
	From, To int64  // schema versions
}

// Warning returns the note that tells the user of the migration and the copy.
func (r Result) Warning() trouble.Warning {
	text := fmt.Sprintf("upgraded the database %s from schema %d to %d", win.Quote(r.Path), r.From, r.To)
	if r.From == 1 {
		text = "took over the database of tundish 0.1.2 in " + win.Quote(r.Path)
	}
	return trouble.Warning{Text: text, Remedy: "the old one is kept in " + win.Quote(r.Copy)}
}

// Cause says why a file was not migrated.
type Cause uint8

// The causes.
const (
	Failed    Cause = iota // any other error, such as a full disk
	TooLarge               // the file exceeds Policy.MaxBytes
	OutOfTime              // the context ended, or Policy.Deadline passed
	LiveSend               // an outbox worker of an earlier release holds the lease of a lane
)

// PendingError is in the chain of each error that means that the file still needs its migration.
type PendingError struct {
	Cause Cause
	Err   error
}

// Error returns the text of Err.
func (e *PendingError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *PendingError) Unwrap() error { return e.Err }
