//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly)

package platform

import "os"

// AwaitLock returns nil, because this system has no suitable lock.
func AwaitLock(string) *os.File { return nil }
