package session

import (
	"math"
	"testing"
	"time"
)

// Rules: HOOK-10.1
func TestMigratedSizeGrowsWithTheTimeLimit(t *testing.T) {
	for limit, want := range map[time.Duration]int64{
		0:                      1, // 0 would mean any size
		250 * time.Millisecond: 2 << 20,
		2 * time.Second:        16 << 20,
		8 * time.Second:        64 << 20,
		math.MaxInt64:          64 << 20,
	} {
		if got := MaxMigrationBytes(limit); got != want {
			t.Errorf("MaxMigrationBytes(%v) = %d, want %d", limit, got, want)
		}
	}
}

// Rules: HOOK-10.3
func TestMigrationObstacleIsAnErrorOrSeveralSilentAttempts(t *testing.T) {
	const unfinished = "it has not finished in the background"
	for _, c := range []struct {
		name   string
		starts Starts
		want   string
	}{
		{"no attempt", Starts{}, ""},
		{"the second attempt is running", Starts{IsStarted: true, Count: 2}, ""},
		{"the first attempt has failed", Starts{IsStarted: true, Count: 1, LastWords: "the disk is full"}, "the disk is full"},
		{"the third attempt has said nothing", Starts{IsStarted: true, Count: 3}, unfinished},
		{"those attempts were yesterday", Starts{IsStarted: true, Count: 3, Since: 24 * time.Hour}, ""},
	} {
		if got := c.starts.MigrationObstacle(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
