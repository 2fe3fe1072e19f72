package db

import (
	"errors"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// timedConn is a network connection that limits how long the peer may be silent. The deadline moves
// with each read and write, so a large transfer can take as long as it needs.
type timedConn struct {
	net.Conn
	opened        time.Time
	firstResponse atomic.Int64 // nanoseconds from opened until the first response; 0 before that
	inTransaction atomic.Bool  // the current round trip continues a transaction

	mu          sync.Mutex    // guards the fields below
	timeout     time.Duration // 0 during the handshake, where pgx applies its own timeouts
	interrupted bool          // the deadline no longer moves
	isWaiting   bool          // between beginWait and forgetWait
	waitIsOver  bool          // between endWait and forgetWait
}

// writeChunkBytes is the most that Write sends under one deadline. It extends the deadline before
// each chunk.
const writeChunkBytes = 1 << 16

// setTimeout sets how long the peer may be silent during the next round trip.
func (c *timedConn) setTimeout(limit time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timeout, c.interrupted = limit, false
}

// interrupt makes the current round trip fail unless it completes within cancelGrace.
func (c *timedConn) interrupt() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.interrupted = true
	_ = c.SetDeadline(time.Now().Add(cancelGrace))
}

// beginWait lifts the deadline for a read that waits for notifications. It returns false once endWait was called.
func (c *timedConn) beginWait() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.waitIsOver {
		c.timeout, c.isWaiting = 0, true
		_ = c.SetDeadline(time.Time{})
	}
	return !c.waitIsOver
}

// endWait interrupts the read that follows beginWait. The connection remains usable, also with TLS.
func (c *timedConn) endWait() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waitIsOver = true
	if c.isWaiting {
		_ = c.SetReadDeadline(time.Unix(1, 0))
	}
}

// forgetWait undoes endWait, after the read has returned.
func (c *timedConn) forgetWait() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isWaiting, c.waitIsOver = false, false
	_ = c.SetDeadline(time.Time{})
}

func (c *timedConn) extendDeadline() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timeout > 0 && !c.interrupted {
		_ = c.SetDeadline(time.Now().Add(c.timeout))
	}
}

// firstBytes are the bytes that can begin a server's first response: S or N in reply to the TLS
// request, R for authentication, E for an error, v for the protocol version, or the type of a TLS
// record.
const firstBytes = "SNREv\x15\x16"

// isOtherProtocol reports whether a server's first response cannot come from PostgreSQL. The first
// byte is not enough to tell, because a greeting such as "SSH-2.0" also starts with a valid letter.
// But PostgreSQL sends that letter either alone or before a small length, whose first byte is zero.
func isOtherProtocol(response []byte) bool {
	if len(response) > 1 && strings.IndexByte("SNRv", response[0]) >= 0 {
		return response[1] != 0
	}
	return strings.IndexByte(firstBytes, response[0]) < 0
}

var errOtherProtocol = errors.New("the answer is in another protocol")

// roundTripTime returns how long the connection's first round trip took.
func (c *timedConn) roundTripTime() time.Duration { return time.Duration(c.firstResponse.Load()) }

// Read implements [net.Conn].
func (c *timedConn) Read(b []byte) (int, error) {
	c.extendDeadline()
	n, err := c.Conn.Read(b)
	if n == 0 {
		return 0, err
	}
	isFirst := c.firstResponse.CompareAndSwap(0, int64(max(1, time.Since(c.opened))))
	if isFirst && isOtherProtocol(b[:n]) {
		return 0, errOtherProtocol
	}
	return n, err
}

// Write implements [net.Conn]. A server that has ended a transaction says why before it hangs up. So inside a
// transaction, Write hides that the connection is closed, and the read that follows gets that reason (PG-4.4).
func (c *timedConn) Write(b []byte) (sent int, err error) {
	for {
		c.extendDeadline()
		n, err := c.Conn.Write(b[sent:min(len(b), sent+writeChunkBytes)])
		sent += n
		if err != nil && c.hasEndedTransaction(err) {
			return len(b), nil
		}
		if err != nil || sent == len(b) {
			return sent, err
		}
	}
}

// hasEndedTransaction reports whether a write has failed because the server hung up during a transaction.
func (c *timedConn) hasEndedTransaction(writeErr error) bool {
	return c.inTransaction.Load() && !errors.Is(writeErr, os.ErrDeadlineExceeded) && c.hasUnreadInput()
}
