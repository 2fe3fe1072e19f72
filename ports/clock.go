package ports

import (
	"sync/atomic"
	"time"
)

// Clock is a source of time. Implementations must be safe for concurrent use.
type Clock interface {
	// Now returns the wall-clock time, which can jump forward or backward. Ages, leases and due times depend on it.
	Now() time.Time
	// Elapsed returns the time since an arbitrary fixed point, on a monotonic clock. It is used to time out scans,
	// evaluations and waits.
	Elapsed() time.Duration
}

// SystemClock returns the local machine's clock.
func SystemClock() Clock { return systemClock{start: time.Now()} }

type systemClock struct{ start time.Time }

func (systemClock) Now() time.Time           { return time.Now() }
func (c systemClock) Elapsed() time.Duration { return time.Since(c.start) }

// ServerClock is a [Clock] that follows a server's time, regardless of this machine's wall clock. Until the first call
// to Set, Now returns the zero time.
type ServerClock struct {
	start       time.Time
	serverStart atomic.Int64 // the server's Unix nanoseconds at start; 0 if they are not known
}

// NewServerClock returns a ServerClock whose time is not set yet.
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
