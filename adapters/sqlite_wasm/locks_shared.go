//go:build (linux || darwin || windows || freebsd || netbsd || openbsd || dragonfly) && !sqlite3_flock && !sqlite3_dotlk

package sqlitewasm

// sharesLocks reports whether the driver uses the same file locks as other SQLite
// programs on this platform. On the BSDs it locks the database with flock, which excludes
// SQLite's fcntl locks there, and the log's index with fcntl, as SQLite does. Its build tags
// choose other locks.
const sharesLocks = true
