package inbox_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: LIB-18.7
func TestEnqueuePauseGrowsWithTheLag(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		name             string
		lag              int
		commitTime, want time.Duration
	}{
		{"no lag", 0, ms, 0},
		{"half the rate", 1, ms, ms},
		{"a quarter of the rate", 2, 2 * ms, 6 * ms},
		{"an endless lag", 1000, ms, 31 * ms},
		{"a slow commit", 1, 5 * time.Second, inbox.MaxEnqueuePause},
	} {
		if got := inbox.EnqueuePause(test.lag, test.commitTime); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}
