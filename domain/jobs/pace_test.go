package jobs_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/jobs"
)

const ms = time.Millisecond

// Rules: PG-6.11
func TestRestGrowsWithTheRoundTripWithinBounds(t *testing.T) {
	for trip, want := range map[time.Duration]time.Duration{ms: 25 * ms, 10 * ms: 40 * ms, time.Second: 200 * ms} {
		if got := jobs.Rest(trip); got != want {
			t.Errorf("after %v: got %v, want %v", trip, got, want)
		}
	}
}

// Rules: PG-6.12
func TestOnlySeveralReleasedMessagesCauseARest(t *testing.T) {
	for messages, want := range map[int]time.Duration{0: 0, 1: 0, 2: 10 * ms, 500: 10 * ms} {
		if got := jobs.RestAfterRelease(messages); got != want {
			t.Errorf("after %d messages: got %v, want %v", messages, got, want)
		}
	}
}

// Rules: LIB-4.3
func TestLooksForAnExpectedMessageSlowDownAndEnd(t *testing.T) {
	for age, want := range map[time.Duration]time.Duration{0: ms, 8 * ms: 4 * ms, 999 * ms: 10 * ms} {
		if got, ok := jobs.NextLook(age); got != want || !ok {
			t.Errorf("at %v: got %v and %t, want %v", age, got, ok, want)
		}
	}
	if _, ok := jobs.NextLook(time.Second); ok {
		t.Error("it still looks after a second")
	}
}

// Rules: LIB-2.1
func TestRenewalsCountFromTheStartOfATurnButLeaveAPause(t *testing.T) {
	for took, want := range map[time.Duration]time.Duration{0: 1000 * ms, 300 * ms: 700 * ms, 750 * ms: 250 * ms, time.Minute: 250 * ms} {
		if got := jobs.NextRenewal(4*time.Second, took); got != want {
			t.Errorf("after a turn of %v: got %v, want %v", took, got, want)
		}
	}
}

// Rules: PG-11.5
func TestOnlyALongWaitMakesAWakeupTrusted(t *testing.T) {
	for waited, want := range map[time.Duration]bool{0: false, 29 * time.Millisecond: false, 30 * time.Millisecond: true, time.Hour: true} {
		if got := jobs.TrustsWakeup(waited); got != want {
			t.Errorf("after %v: got %v, want %v", waited, got, want)
		}
	}
}
