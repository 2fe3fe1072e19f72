package db

import (
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// timedConn is a connection on which the other side may not be silent for too long. What is sent
// or received may be long.
type timedConn struct {
	net.Conn
	opened        time.Time
	firstResponse atomic.Int64 // nanoseconds from then until the first answer; 0 before it

	mu          sync.Mutex
	timeout     time.Duration // 0 while pgx connects, which has limits of its own
	interrupted bool          // nobody waits any more
}

// writeChunkBytes is how many bytes must get through within the limit.
const writeChunkBytes = 1 << 16

// setTimeout sets the limit for the next exchange.
func (w *timedConn) setTimeout(limit time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timeout, w.interrupted = limit, false
}

// interrupt ends the exchange, unless it is over in a moment.
func (w *timedConn) interrupt() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.interrupted = true
	_ = w.SetDeadline(time.Now().Add(cancelGrace))
}

func (w *timedConn) extendDeadline() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timeout > 0 && !w.interrupted {
		_ = w.SetDeadline(time.Now().Add(w.timeout))
	}
}

// firstBytes can begin a server's first answer: about TLS, authentication, an error, the version
// of the protocol, or a record of TLS.
const firstBytes = "SNREv\x15\x16"

// isOtherProtocol reports whether a first answer cannot be PostgreSQL's. A greeting such as SSH-2.0 begins
// with a fitting letter, but that would stand alone, or before a small length.
func isOtherProtocol(response []byte) bool {
	if len(response) > 1 && strings.IndexByte("SNRv", response[0]) >= 0 {
		return response[1] != 0
	}
	return strings.IndexByte(firstBytes, response[0]) < 0
}

var errOtherProtocol = errors.New("the answer is in another protocol")

// roundTripTime returns how long the first round trip took.
func (w *timedConn) roundTripTime() time.Duration { return time.Duration(w.firstResponse.Load()) }

// Read implements [net.Conn].
func (w *timedConn) Read(b []byte) (int, error) {
	w.extendDeadline()
	n, err := w.Conn.Read(b)
	if n > 0 && w.firstResponse.CompareAndSwap(0, int64(max(1, time.Since(w.opened)))) && isOtherProtocol(b[:n]) {
		return 0, errOtherProtocol
	}
	return n, err
}

// Write implements [net.Conn].
func (w *timedConn) Write(b []byte) (sent int, err error) {
	for {
		w.extendDeadline()
		n, err := w.Conn.Write(b[sent:min(len(b), sent+writeChunkBytes)])
		if sent += n; err != nil || sent == len(b) {
			return sent, err
		}
	}
}
