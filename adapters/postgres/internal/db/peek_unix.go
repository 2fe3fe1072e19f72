//go:build unix

package db

import (
	"errors"
	"syscall"
)

// hasUnreadInput reports whether the peer has sent something or hung up. It neither waits nor consumes the input.
func (c *timedConn) hasUnreadInput() (hasInput bool) {
	socket, ok := c.Conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) { // Go's sockets do not block
			_, _, peekErr := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
			hasInput = !errors.Is(peekErr, syscall.EAGAIN)
		})
	}
	return hasInput || err != nil
}
