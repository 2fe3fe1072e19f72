// Package sqlitecgo opens stores with the SQLite C library, through mattn/go-sqlite3. It requires
// cgo; without cgo, use package sqlitewasm. Start with [Open].
//
// Programs built with either package can use the same database at the same time (STO-9). One
// program cannot link both, because both drivers register the same name. If your program already
// uses mattn/go-sqlite3, use this package.
package sqlitecgo
