// Package shoptest tests the Go library inside one process. Most tests play a shop that publishes in the
// transactions of its own SQLite database.
package shoptest
