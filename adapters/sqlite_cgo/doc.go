// Package sqlitecgo opens stores with the SQLite C library, through mattn/go-sqlite3. It requires
// cgo; without cgo, use package sqlitewasm. Start with [Open].
//
// Programs built with either package can use the same database at the same time (STO-9). If your
// program already uses mattn/go-sqlite3, use this package.
//
// Both drivers register the name "sqlite3", so a program that links both panics at startup. To link
// both and choose at run time, build with
//
//	-ldflags '-X github.com/ncruces/go-sqlite3/driver.driverName='
package sqlitecgo
