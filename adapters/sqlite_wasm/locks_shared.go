//go:build (linux || darwin || windows || freebsd || netbsd || openbsd || dragonfly) && !sqlite3_flock && !sqlite3_dotlk

package sqlitewasm

// sharesLocks reports whether the driver uses the same file locks as other SQLite programs on this
// platform. On the BSDs the driver locks the database with flock. That is compatible, because on
// those systems flock and SQLite's fcntl locks exclude each other. The driver locks the log's index
// with fcntl, as SQLite does. The build tags sqlite3_flock and sqlite3_dotlk select incompatible
// locks.
const sharesLocks = true
