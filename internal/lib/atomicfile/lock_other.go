//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package atomicfile

import "os"

// lock does nothing on this system, so the leftovers of a killed process must be removed by hand.
func lock(*os.File) {}

// isLocked reports whether a process is writing the file at path, or may be.
func isLocked(string) bool { return true }
