package inbox

import (
	"math"
	"testing"
)

func TestTimesAreClampedToFitAColumn(t *testing.T) {
	for time, want := range map[int64]int64{
		0: 0, -1: -1, 1_800_000_000: 1_800_000_000,
		math.MaxInt64: maxSeconds, math.MinInt64: -maxSeconds,
	} {
		if got := toMS(time) / 1000; got != want {
			t.Errorf("%d becomes %d, want %d", time, got, want)
		}
	}
}
