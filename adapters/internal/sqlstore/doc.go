// Package sqlstore implements the store on an SQLite file. It opens the database, waits for its
// lock, runs transactions and does maintenance. The subpackage schema defines the tables, and inbox and
// outbox contain their queries. The package imports no driver; sqlite_cgo and sqlite_wasm each pass in a [Driver].
// Start reading at open.go, then tx.go and tx_begin.go.
//
// A [Store] opens nothing until it is used. Its first transaction finds out what is at the path:
// nothing, an empty file, a database of tundish, one of an earlier release, which it migrates, or
// something else, which it leaves unchanged (STO-5). The database is in WAL mode, is synced at
// every commit, and overwrites deleted data (STO-1). "The log" is its write-ahead log, and "side
// files" are its -wal, -shm and -journal files.
//
// Each transaction has a connection to itself, and runs BEGIN and COMMIT as ordinary statements.
// The transactions of database/sql are not used, because they cannot use BEGIN IMMEDIATE, and roll
// back at an arbitrary moment when their context ends. A short-lived process that reads and then
// writes uses one connection for both.
package sqlstore
