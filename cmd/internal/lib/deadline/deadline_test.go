package deadline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestHalfLeavesTheOtherHalfOfTheRemainingTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		whole, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		time.Sleep(time.Second)

		half, cancel := Half(whole)
		defer cancel()
		if end, _ := half.Deadline(); time.Until(end) != 2*time.Second {
			t.Errorf("it has %s, want 2s", time.Until(end))
		}
	})
}

func TestHalfSetsNoDeadlineOfItsOwn(t *testing.T) {
	half, cancel := Half(t.Context())
	defer cancel()
	if end, hasDeadline := half.Deadline(); hasDeadline {
		t.Errorf("it ends at %s", end)
	}
}
