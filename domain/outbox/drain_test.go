package outbox

import (
	"math"
	"testing"
	"time"
)

func TestDrainingLeaseCoversTheDrainAndTheNextRenewal(t *testing.T) {
	const s = time.Second
	for left, want := range map[time.Duration]time.Duration{math.MaxInt64: 60 * s, 56 * s: 60 * s, 30 * s: 35 * s, 12 * s: 24 * s, -time.Hour: 24 * s} {
		if got := DrainingLease(DefaultConfig(), left); got != want {
			t.Errorf("with %v left it lasts %v, want %v", left, got, want)
		}
	}
}
