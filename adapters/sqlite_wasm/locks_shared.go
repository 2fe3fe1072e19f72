//go:build (linux || darwin || windows || freebsd || netbsd || openbsd || dragonfly) && !sqlite3_flock && !sqlite3_dotlk

package sqlitewasm

// sharesLocks reports whether the driver uses the same file locks as other SQLite programs on this
// platform. On the BSDs it locks the database with flock, which there conflicts with SQLite's fcntl
// locks as it should, and locks the log's index with fcntl, as SQLite does. The build tags
// sqlite3_flock and sqlite3_dotlk select incompatible locks.
const sharesLocks = true
