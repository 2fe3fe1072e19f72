//go:build unix && cgo

package main

import (
	"database/sql"
	"strconv"
)

// openWithCache switches on the driver's cache of statements.
func openWithCache(address string) (*sql.DB, error) {
	return sql.Open("sqlite3", address+"&_stmt_cache_size="+strconv.Itoa(cachedStatements))
}
