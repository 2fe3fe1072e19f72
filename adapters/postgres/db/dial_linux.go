package db

import (
	"strings"
	"syscall"
)

// tcpUserTimeout is TCP_USER_TIMEOUT, which the package syscall does not have.
const tcpUserTimeout = 0x12

// limitRetransmission ends a connection whose data nobody acknowledges for ten seconds.
// Linux would go on for a quarter of an hour.
func limitRetransmission(network, _ string, conn syscall.RawConn) error {
	if !strings.HasPrefix(network, "tcp") {
		return nil
	}
	var err error
	if failed := conn.Control(func(fd uintptr) {
		err = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, int(responseTimeout.Milliseconds()))
	}); failed != nil {
		return failed
	}
	return err
}
