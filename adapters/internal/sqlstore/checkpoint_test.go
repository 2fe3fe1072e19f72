package sqlstore

import (
	"strings"
	"testing"
	"time"
)

// Rules: STO-11.5
func TestCheckpointBlocksOtherProcessesOnlyAfterAMissedRestart(t *testing.T) {
	for _, c := range []struct {
		name string
		log  checkpointResult
		want string
	}{
		{"the first checkpoint of a log", checkpointResult{Log: 1003}, "PASSIVE"},
		{"another process committed during the last one", checkpointResult{Log: 2010, Checkpointed: 1003}, "FULL"},
		{"several restarts were missed", checkpointResult{Log: 9010, Checkpointed: 8003}, "FULL"},
		{"a reader has held back many pages", checkpointResult{Log: 50_000, Checkpointed: 1003}, "PASSIVE"},
	} {
		if got := c.log.nextMode(4096); got != c.want {
			t.Errorf("%s: the mode is %s, want %s", c.name, got, c.want)
		}
	}
}

// Rules: STO-11.3
func TestTheLogIsCheckedAfterMuchOrSlowWriting(t *testing.T) {
	large := strings.Repeat("x", uncheckedBytes)
	for _, c := range []struct {
		name       string
		statements int
		argument   any
		passed     time.Duration
		want       bool
	}{
		{"a small publish", 2, "x", time.Millisecond, false},
		{"sixteen of them, while the clock stands still", 32, 1, 0, true},
		{"a large text", 1, large, 0, true},
		{"a large blob", 1, []byte(large), 0, true},
		{"a slow delete", 1, 1, uncheckedTime, true},
	} {
		growth := logGrowth{checkedAt: time.Now()}
		for range c.statements {
			growth.add([]any{nil, c.argument})
		}
		now := growth.checkedAt.Add(c.passed)
		if first, second := growth.takeCheck(now), growth.takeCheck(now); first != c.want || second {
			t.Errorf("%s: a check is due: %t, and then %t", c.name, first, second)
		}
	}
}
