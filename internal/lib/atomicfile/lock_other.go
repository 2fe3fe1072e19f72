//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package atomicfile

import "os"

// lock does nothing: what a killed process leaves here stays until somebody removes it.
func lock(*os.File) {}

// isLocked reports whether a process is writing the file at path, or may be.
func isLocked(string) bool { return true }
