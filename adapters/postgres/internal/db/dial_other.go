//go:build !linux

package db

import "syscall"

// limitRetransmission does nothing on this system. The timeout of each round trip still applies.
func limitRetransmission(string, string, syscall.RawConn) error { return nil }
