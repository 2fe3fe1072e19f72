// Package sqlitewasm opens stores with ncruces/go-sqlite3, which is SQLite compiled to WebAssembly
// and then translated to Go. It does not need cgo. Start with [Open]. Programs built with this
// package and with package sqlitecgo can use the same database at the same time (STO-9).
//
// Do not import it into a program that uses github.com/mattn/go-sqlite3. Both drivers register the name "sqlite3", so
// the program would panic at startup with "Register called twice". Use package sqlitecgo instead. If you need both
// drivers, build with
//
//	-ldflags '-X github.com/ncruces/go-sqlite3/driver.driverName='
package sqlitewasm
