//go:build !unix

package db

// hasUnreadInput returns false, because package syscall cannot peek at a socket on this system.
func (*timedConn) hasUnreadInput() bool { return false }
