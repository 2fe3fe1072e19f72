package outbox

import (
	"testing"
	"time"
)

// A hook that failed runs again at its time, and one that a worker has claimed
// once the claim has run out and was seen unchanged for a third of its length.
// Rules: OUT-7.7, OUT-7.8
func TestHookIsFreeAtItsTimeOrAfterAStaleClaim(t *testing.T) {
	c := DefaultConfig() // a claim of a minute, pauses of 2 minutes at most
	const third = 20 * time.Second
	seen := Observation{Token: "a", Renewals: at().UnixMilli(), Since: hour}
	tests := []struct {
		name    string
		before  Observation
		owner   string
		until   time.Duration // from now
		elapsed time.Duration
		free    bool
	}{
		{"nobody's, due", Observation{}, "", 0, hour, true},
		{"nobody's, not yet due", Observation{}, "", time.Millisecond, hour, false},
		{"nobody's, after the longest pause", Observation{}, "", 2 * time.Minute, hour, false},
		{"nobody's, the clock went back", Observation{}, "", 2*time.Minute + time.Millisecond, hour, true},
		{"expired, first seen", Observation{}, "a", 0, hour, false},
		{"expired, a moment before a third", seen, "a", 0, hour + third - 1, false},
		{"expired, after a third", seen, "a", 0, hour + third, true},
		{"expired, renewed since", Observation{"a", 5, hour}, "a", 0, hour + third, false},
		{"expired, another's since", Observation{"b", at().UnixMilli(), hour}, "a", 0, hour + third, false},
		{"living", seen, "a", time.Millisecond, hour + third, false},
		{"living, of a worker with longer claims", seen, "a", time.Hour, hour + third, false},
		{"the clock went back", seen, "a", 3 * time.Hour, hour + third, true},
		{"the clock went back, first seen", Observation{}, "a", 3 * time.Hour, hour + third, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := tt.before
			if before == seen {
				before.Renewals = at().Add(tt.until).UnixMilli()
			}
			after, free := c.ObserveHook(before, tt.owner, at().Add(tt.until), at(), tt.elapsed)
			if free != tt.free || after.Token != tt.owner || after.Renewals != at().Add(tt.until).UnixMilli() {
				t.Errorf("%+v, free %t", after, free)
			}
		})
	}
	if c.BookkeepingTimeout = time.Minute; c.HookLength() != 2*time.Minute {
		t.Errorf("a claim lasts %s", c.HookLength())
	}
}
