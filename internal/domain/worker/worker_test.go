package worker_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/worker"
)

// Rules: LIB-2.9
func TestRetriesAndNewItemsShareFreeWorkersAndLeaveNoneIdle(t *testing.T) {
	for free := 1; free <= 6; free++ {
		for retries := range 8 {
			for fresh := range 8 {
				for _, newFirst := range []bool{false, true} {
					slots := worker.RetrySlots(free, retries, fresh, newFirst)
					others := min(fresh, free-slots)
					allBusy := slots+others == min(free, retries+fresh)
					if !allBusy || slots < min(retries, free/2) || others < min(fresh, free/2) {
						t.Errorf("%d workers for %d retries and %d new items: %d and %d", free, retries, fresh, slots, others)
					}
				}
			}
		}
	}
}

// Rules: LIB-2.9
func TestASingleWorkerAlternates(t *testing.T) {
	var got []int
	newFirst := false
	for _, waiting := range []int{9, 9, 9, 0, 9} {
		retries := worker.RetrySlots(1, waiting, waiting, newFirst)
		newFirst = worker.NewFirst(newFirst, retries, min(waiting, 1-retries))
		got = append(got, retries)
	}
	if fmt.Sprint(got) != "[1 0 1 0 0]" {
		t.Errorf("retries in each turn: %v", got)
	}
}

// Rules: LIB-2.9, STO-7.2
func TestLeasesOfAWrongClockComeBeforeTheLongestDue(t *testing.T) {
	leases := []inbox.Lease{{Item: 1, Until: 100}, {Item: 3, Until: 90}, {Item: 2, Until: 90}, {Item: 4, Granted: 900, Until: 960}}
	worker.SortLongestDueFirst(leases, 100)
	if got := fmt.Sprint(leases[0].Item, leases[1].Item, leases[2].Item, leases[3].Item); got != "4 2 3 1" {
		t.Errorf("got %s", got)
	}
}

// Rules: LIB-7.1
func TestADelayIsRoundedUpToAWholeSecond(t *testing.T) {
	for _, c := range []struct{ delay, nanoseconds, want int64 }{{2, 0, 2}, {2, 1, 3}, {2, 999_999_999, 3}, {0, 5, 0}} {
		if got := worker.RoundUpDelay(c.delay, time.Unix(100, c.nanoseconds)); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// Rules: LIB-2.10
func TestASubscriptionIsMadeForANameOnlyWithItsHash(t *testing.T) {
	own := worker.QueueSubscription("billing", "refunds")
	for _, c := range []struct {
		subscription, queue string
		want                bool
	}{{"billing", "invoices", true}, {own, "refunds", true}, {own, "moved", false}, {"billing.refunds", "refunds", false}} {
		if got := worker.MadeFor("billing", c.subscription, c.queue); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
