package lines

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

func running(item int64) inbox.Lease {
	return inbox.Lease{Subscription: "s", Item: item, Owner: "w", Granted: 100, Until: 160, Attempts: 1}
}

func TestOnlyWaitingAndFreedJobsHaveNotBegun(t *testing.T) {
	for name, row := range map[string]struct {
		lease                  inbox.Lease
		waits, hasBegun, isDue bool
	}{
		"waiting":                 {lease: Waiting("s", 1), waits: true},
		"freed":                   {lease: Freed("s", 1, 100), isDue: true},
		"freed by a waiting job":  {lease: Freed("s", 1, 0), isDue: true},
		"freed by a wrong clock":  {lease: Freed("s", 1, 9000), isDue: true},
		"running":                 {lease: running(1), hasBegun: true},
		"unparked":                {lease: inbox.Lease{Granted: 100, Until: 100}, hasBegun: true, isDue: true},
		"parked by a wrong clock": {lease: inbox.Lease{Granted: 101, Until: 100, Parked: true}, hasBegun: true},
	} {
		l := row.lease
		got := [...]bool{IsWaiting(l), !NotWaiting().Ended(l), HasBegun(l), l.Retryable(inbox.DefaultRules("q"), 100), l.Until >= 0}
		if want := [...]bool{row.waits, row.waits, row.hasBegun, row.isDue, true}; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

// Rules: KEY-1.2
func TestLowestJobIsFreedOnceItsLineHasNoHolder(t *testing.T) {
	for name, row := range map[string]struct {
		rest []inbox.Lease
		want inbox.Lease
	}{
		"nobody is left":    {},
		"all others wait":   {[]inbox.Lease{Waiting("s", 2), Waiting("s", 7)}, Freed("s", 2, 100)},
		"a lower job runs":  {rest: []inbox.Lease{running(2), Waiting("s", 7)}},
		"a higher job runs": {rest: []inbox.Lease{Waiting("s", 2), running(7)}},
	} {
		if got, ok := Next(running(5), row.rest); got != row.want || ok != (row.want.Item != 0) {
			t.Errorf("%s: got %+v, %t", name, got, ok)
		}
	}
}

// Rules: KEY-1.1
func TestGateAdmitsOneJobOfEachFreeKey(t *testing.T) {
	var gate Gate
	var got []bool
	for _, job := range []Job{{Key: new("a")}, {}, {Key: new("b")}, {Key: new("a")}, {}, {Key: new("c"), Holder: 1}} {
		got = append(got, gate.MustWait(job))
	}
	if want := []bool{false, false, false, true, false, true}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Rules: KEY-3.1
func TestJobsThatHaveBegunJoinAsHolders(t *testing.T) {
	a, b := new("a"), new("b")
	jobs := []Job{{Item: 1, Key: a}, {Item: 2, Key: a}, {Item: 3, Key: a}, {Item: 4, Key: b}, {Item: 5, Key: b}}
	leases := map[int64]inbox.Lease{1: running(1), 2: running(2), 3: Freed("s", 3, 9), 4: Freed("s", 4, 9), 5: Freed("s", 5, 9)}
	if got, want := Join(jobs, leases), []inbox.Lease{Waiting("s", 3), Waiting("s", 5)}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
