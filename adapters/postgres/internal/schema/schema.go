// Package schema contains the SQL that creates and migrates a PostgreSQL inbox. Start reading at 0001.sql and 0003.sql,
// which have the tables. The folder functions has a file for each SQL function, and lines.sql adds order by key.
// Package db runs all of this.
//
// To change the schema, add a file with the next number, and raise the Version in [Current]. A change of a function
// needs a number too, even if that file has only a comment. A migration runs the files that the schema lacks, and then
// replaces all functions.
//
// Programs of the previous release keep running beside a new number, unless OldestClient is raised as well. So a new
// column needs a default, and a function whose signature changes keeps its predecessor for one release. A publish in a
// caller's transaction reads no number at all, so the table scheduled must always accept the rows of older programs.
package schema

import (
	"embed"
	"fmt"
	"io/fs"
	"strings"
)

//go:embed [0-9]*.sql functions/*.sql
var files embed.FS

// Lines is the statement that adds order by key to a schema.
//
//go:embed lines.sql
var Lines string

// LockClass is the first key of all advisory locks of tundish. It is the ASCII text "tund" as a number.
const LockClass = "1953853028"

// Numbers say which programs can use a schema: those whose own Version lies between its OldestClient and its Version.
type Numbers struct {
	Version      int64 // the number of the last migration
	OldestClient int64
}

// Release is the schema that a program needs.
type Release struct {
	Numbers
	Files fs.FS // the numbered migrations, and the folder functions
}

// Current returns the schema of this program.
func Current() Release {
	return Release{Numbers: Numbers{Version: 4, OldestClient: 3}, Files: files}
}

// Fit says how a stored schema relates to a program.
type Fit int

// The values of Fit.
const (
	Usable       Fit = iota
	TooNew           // only later programs can use it
	Behind           // it needs a migration, after which all programs that can use it now still can
	Incompatible     // it needs a migration that locks some of those programs out
)

// FitOf returns how a stored schema relates to a program with the numbers n.
func (n Numbers) FitOf(stored Numbers) Fit {
	switch {
	case n.Version < stored.OldestClient:
		return TooNew
	case n.Version <= stored.Version:
		return Usable
	case n.OldestClient <= stored.OldestClient:
		return Behind
	}
	return Incompatible
}

// MigrationFrom returns the statements that bring a schema from a version to the release's. The version of an empty
// schema is 0. If no number is missing, they only replace the functions. The schema must be first in the search path.
func (r Release) MigrationFrom(version int64) string {
	var script strings.Builder
	for number := version + 1; number <= r.Version; number++ {
		script.WriteString(r.read(fmt.Sprintf("%04d.sql", number))) // there is no 0002.sql
	}
	script.WriteString(r.Functions())
	if version < r.Version {
		fmt.Fprintf(&script, "UPDATE tundish SET version = %d, oldest_client = greatest(oldest_client, %d);\n", r.Version, r.OldestClient)
	}
	return script.String()
}

// Functions returns the statements that create or replace all functions.
func (r Release) Functions() string { return r.read("functions/*.sql") }

// read returns the files that match a pattern, in the order of their names.
func (r Release) read(pattern string) string {
	names, err := fs.Glob(r.Files, pattern)
	if err != nil {
		panic(err) // the patterns are constants
	}
	var text strings.Builder
	for _, name := range names {
		content, err := fs.ReadFile(r.Files, name)
		if err != nil {
			panic(err) // the files are embedded
		}
		text.Write(content)
		text.WriteByte('\n')
	}
	return text.String()
}
