package cli

import (
	"time"

	"github.com/tundish-go/tundish/ports"
)

// fixedClock is the clock for --now. Its Now never changes, but its Elapsed keeps running.
type fixedClock struct {
	ports.Clock
	seconds int64
}

func (c fixedClock) Now() time.Time { return time.Unix(c.seconds, 0) }
