package schema

import (
	"regexp"
	"slices"
	"strings"
)

// An application may keep objects of its own in the inbox's schema. The functions of this file list ours, by the names in
// the CREATE statements of the files. Each returns an SQL array, and none includes the objects of order by key.
// They do not read DROP statements, so a migration that removes an index for good must take it out of [Release.Indexes].

// FirstTables lists the tables that an inbox of any release has. A role's rights on them show what it is meant to do.
func (r Release) FirstTables() string { return sqlArray(created("TABLE", r.read("0001.sql"))) }

// Tables lists all tables.
func (r Release) Tables() string { return sqlArray(created("TABLE|UNLOGGED TABLE", r.migrations())) }

// Indexes lists the indexes, including those of primary keys, which all logged tables have.
func (r Release) Indexes() string {
	names := created("INDEX|UNIQUE INDEX", r.migrations())
	for _, table := range created("TABLE", r.migrations()) {
		names = append(names, table+"_pkey")
	}
	return sqlArray(names)
}

func (r Release) relations() string {
	return sqlArray(created("TABLE|UNLOGGED TABLE|TYPE|SEQUENCE", r.migrations()))
}

func (r Release) routines() string {
	return sqlArray(created("OR REPLACE FUNCTION|OR REPLACE PROCEDURE", r.Functions()))
}

func (r Release) migrations() string { return r.read("[0-9]*.sql") }

// created returns the names of the objects that script creates. kinds is a regular expression for the words after CREATE.
func created(kinds, script string) (names []string) {
	for _, match := range regexp.MustCompile(`CREATE (?:`+kinds+`) +(?:IF NOT EXISTS )?(\w+)`).FindAllStringSubmatch(script, -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func sqlArray(names []string) string { return "'{" + strings.Join(names, ",") + "}'::name[]" }
