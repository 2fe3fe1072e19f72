package sqlstore

import (
	"testing"
	"time"
)

// The pauses double at first. The longer a process has waited, the shorter is their
// limit.
// Rules: STO-8.2
func TestRetryPausesShrinkWithWaiting(t *testing.T) {
	for attempts, want := range map[int]time.Duration{1: firstDelay, 2: 2 * firstDelay, 4: 8 * firstDelay, 7: longDelay, 1 << 30: longDelay} {
		if got := retryDelay(attempts, 0); got != want {
			t.Errorf("after %d attempts a nap of %v, not %v", attempts, got, want)
		}
	}
	if got := retryDelay(1, time.Second); got != firstDelay {
		t.Errorf("the first nap after a long wait is %v, not %v", got, firstDelay)
	}
	const many = 20
	last := retryDelay(many, 0)
	for waited := time.Duration(0); waited <= maxWait; waited += time.Millisecond {
		nap := retryDelay(many, waited)
		if nap > last || nap < shortDelay {
			t.Fatalf("after %v a nap of %v follows one of %v", waited, nap, last)
		}
		last = nap
	}
	if last != shortDelay {
		t.Errorf("at the end naps of %v", last)
	}
}
