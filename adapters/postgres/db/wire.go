package db

import (
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// wire is a connection on which the other side may not be silent for too long. What is sent
// or received may be long.
type wire struct {
	net.Conn
	opened time.Time
	heard  atomic.Int64 // nanoseconds from then until the first answer; 0 before it

	mu    sync.Mutex
	limit time.Duration // 0 while pgx connects, which has limits of its own
	ended bool          // nobody waits any more
}

// piece is how many bytes must get through within the limit.
const piece = 1 << 16

// allow sets the limit for the next exchange.
func (w *wire) allow(limit time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.limit, w.ended = limit, false
}

// cut ends the exchange, unless it is over in a moment.
func (w *wire) cut() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
	_ = w.SetDeadline(time.Now().Add(grace))
}

func (w *wire) extend() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.limit > 0 && !w.ended {
		_ = w.SetDeadline(time.Now().Add(w.limit))
	}
}

// firstBytes can begin a server's first answer: about TLS, authentication, an error, the version
// of the protocol, or a record of TLS.
const firstBytes = "SNREv\x15\x16"

// foreign reports whether a first answer cannot be PostgreSQL's. A greeting such as SSH-2.0 begins
// with a fitting letter, but that would stand alone, or before a small length.
func foreign(answer []byte) bool {
	if len(answer) > 1 && strings.IndexByte("SNRv", answer[0]) >= 0 {
		return answer[1] != 0
	}
	return strings.IndexByte(firstBytes, answer[0]) < 0
}

var errOtherProtocol = errors.New("the answer is in another protocol")

// trip returns how long the first round trip took.
func (w *wire) trip() time.Duration { return time.Duration(w.heard.Load()) }

// Read implements [net.Conn].
func (w *wire) Read(b []byte) (int, error) {
	w.extend()
	n, err := w.Conn.Read(b)
	if n > 0 && w.heard.CompareAndSwap(0, int64(max(1, time.Since(w.opened)))) && foreign(b[:n]) {
		return 0, errOtherProtocol
	}
	return n, err
}

// Write implements [net.Conn].
func (w *wire) Write(b []byte) (sent int, err error) {
	for {
		w.extend()
		n, err := w.Conn.Write(b[sent:min(len(b), sent+piece)])
		if sent += n; err != nil || sent == len(b) {
			return sent, err
		}
	}
}
