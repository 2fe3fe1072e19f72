package ports

import (
	"sync/atomic"
	"time"
)

// Clock returns the time. Implementations are safe for concurrent use.
type Clock interface {
	// Now returns the wall clock. Ages, leases and due times depend on it. It can jump
	// in both directions.
	Now() time.Time
	// Elapsed returns the time since some fixed moment, on a clock that never jumps. It
	// limits scans, evaluations and waits.
	Elapsed() time.Duration
}

// SystemClock returns the clock of the machine.
func SystemClock() Clock { return systemClock{start: time.Now()} }

type systemClock struct{ start time.Time }

func (systemClock) Now() time.Time           { return time.Now() }
func (c systemClock) Elapsed() time.Duration { return time.Since(c.start) }

// ServerClock is a [Clock] that follows a server's time, regardless of this machine's wall clock.
// Until the first call of Set, Now returns the zero time.
type ServerClock struct {
	start       time.Time
	serverStart atomic.Int64 // the server's Unix nanoseconds at start; 0 if they are not known
}

// NewServerClock returns a ServerClock without a time.
func NewServerClock() *ServerClock { return &ServerClock{start: time.Now()} }

// Set synchronizes the clock with the server's current time.
func (c *ServerClock) Set(now time.Time) { c.serverStart.Store(now.Add(-c.Elapsed()).UnixNano()) }

// Now implements [Clock].
func (c *ServerClock) Now() time.Time {
	then := c.serverStart.Load()
	if then == 0 {
		return time.Time{}
	}
	return time.Unix(0, then).Add(c.Elapsed())
}

// Elapsed implements [Clock].
func (c *ServerClock) Elapsed() time.Duration { return time.Since(c.start) }
