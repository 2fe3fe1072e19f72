package inbox

import (
	"slices"
	"testing"
)

func running(item int64) Lease {
	return Lease{Subscription: "s", Item: item, Owner: "w", Granted: 100, Until: 160, Attempts: 1}
}

func TestOnlyWaitingAndFreedJobsHaveNotBegun(t *testing.T) {
	for name, row := range map[string]struct {
		lease                  Lease
		waits, hasBegun, isDue bool
	}{
		"waiting":                 {lease: WaitingLease("s", 1), waits: true},
		"freed":                   {lease: FreedLease("s", 1, 100), isDue: true},
		"freed by a waiting job":  {lease: FreedLease("s", 1, 0), isDue: true},
		"freed by a wrong clock":  {lease: FreedLease("s", 1, 9000), isDue: true},
		"running":                 {lease: running(1), hasBegun: true},
		"unparked":                {lease: Lease{Granted: 100, Until: 100}, hasBegun: true, isDue: true},
		"parked by a wrong clock": {lease: Lease{Granted: 101, Until: 100, Parked: true}, hasBegun: true},
	} {
		l := row.lease
		got := [...]bool{IsWaiting(l), !NotWaiting().Ended(l), HasBegun(l), l.Retryable(DefaultRules("q"), 100), l.Until >= 0}
		if want := [...]bool{row.waits, row.waits, row.hasBegun, row.isDue, true}; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

// Rules: KEY-1.2
func TestLowestJobIsFreedOnceItsLineHasNoHolder(t *testing.T) {
	for name, row := range map[string]struct {
		rest []Lease
		want Lease
	}{
		"nobody is left":    {},
		"all others wait":   {[]Lease{WaitingLease("s", 2), WaitingLease("s", 7)}, FreedLease("s", 2, 100)},
		"a lower job runs":  {rest: []Lease{running(2), WaitingLease("s", 7)}},
		"a higher job runs": {rest: []Lease{WaitingLease("s", 2), running(7)}},
	} {
		if got, ok := NextInLine(running(5), row.rest); got != row.want || ok != (row.want.Item != 0) {
			t.Errorf("%s: got %+v, %t", name, got, ok)
		}
	}
}

// Rules: KEY-1.1
func TestGateAdmitsOneJobOfEachFreeKey(t *testing.T) {
	var gate LineGate
	var got []bool
	for _, job := range []KeyedItem{{Key: new("a")}, {}, {Key: new("b")}, {Key: new("a")}, {}, {Key: new("c"), Holder: 1}} {
		got = append(got, gate.MustWait(job))
	}
	if want := []bool{false, false, false, true, false, true}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Rules: KEY-3.1
func TestJobsThatHaveBegunJoinAsHolders(t *testing.T) {
	a, b := new("a"), new("b")
	jobs := []KeyedItem{{Item: 1, Key: a}, {Item: 2, Key: a}, {Item: 3, Key: a}, {Item: 4, Key: b}, {Item: 5, Key: b}}
	leases := map[int64]Lease{1: running(1), 2: running(2), 3: FreedLease("s", 3, 9), 4: FreedLease("s", 4, 9), 5: FreedLease("s", 5, 9)}
	if got, want := JoinLines(jobs, leases), []Lease{WaitingLease("s", 3), WaitingLease("s", 5)}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
