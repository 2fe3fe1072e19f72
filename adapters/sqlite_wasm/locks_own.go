//go:build !(linux || darwin || windows || freebsd || netbsd || openbsd || dragonfly) || sqlite3_flock || sqlite3_dotlk

package sqlitewasm

// sharesLocks reports whether the driver uses the same file locks as other SQLite
// programs on this platform.
const sharesLocks = false
