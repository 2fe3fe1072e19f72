package selection

import (
	"context"
	"testing"
	"time"

	"github.com/tundish-go/tundish/ports"
)

// stoppedClock moves only when a test sets elapsed.
type stoppedClock struct {
	ports.Clock
	elapsed time.Duration
}

func (c *stoppedClock) Elapsed() time.Duration { return c.elapsed }

// Rules: PULL-14.10
func TestNoRoundBeginsThatCouldMissTheDeadline(t *testing.T) {
	const ms = time.Millisecond
	for _, row := range []struct {
		name               string
		earlier, lastRound time.Duration
		isNear             bool
	}{
		{name: "a quick first round", lastRound: 100 * ms},
		{name: "a quick round just before the hard limit", earlier: 1500 * ms, lastRound: 100 * ms},
		{name: "a quick round at the hard limit", earlier: 1900 * ms, lastRound: 100 * ms, isNear: true},
		{name: "a slow round that leaves twice its time", lastRound: 1100 * ms},
		{name: "a slow round that leaves less", lastRound: 1500 * ms, isNear: true},
	} {
		clock := &stoppedClock{elapsed: time.Hour}
		timer := NewTimer(fourSecondsLeft{t.Context()}, clock)
		if row.earlier > 0 {
			clock.elapsed += row.earlier
			timer = timer.NextRound()
		}

		clock.elapsed += row.lastRound
		if got := timer.IsNearDeadline(); got != row.isNear {
			t.Errorf("after %s, IsNearDeadline is %v", row.name, got)
		}
	}
}

// fourSecondsLeft is a context whose deadline never comes closer.
type fourSecondsLeft struct{ context.Context }

func (fourSecondsLeft) Deadline() (time.Time, bool) { return time.Now().Add(4 * time.Second), true }
