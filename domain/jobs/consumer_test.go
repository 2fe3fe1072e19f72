package jobs_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// Rules: LIB-2.9
func TestRetriesAndNewItemsShareFreeWorkersAndLeaveNoneIdle(t *testing.T) {
	var retriesFirst jobs.Balance
	newItemsFirst := retriesFirst.After(1, 0)
	for free := 1; free <= 6; free++ {
		for retries := range 8 {
			for newItems := range 8 {
				if got := retriesFirst.RetrySlots(free, retries, newItems); got != min(free, retries) {
					t.Errorf("with retries first, %d of %d workers get one of %d retries beside %d new items", got, free, retries, newItems)
				}
				left := free - min(free, newItems)
				if got := newItemsFirst.RetrySlots(free, retries, newItems); got != min(left, retries) {
					t.Errorf("with new items first, %d of %d workers get one of %d retries beside %d new items", got, free, retries, newItems)
				}
			}
		}
	}
}

// The number of free workers varies from turn to turn. A time in which only one kind was waiting
// earns the other kind no credit.
// Rules: LIB-2.9
func TestNeitherKindGetsAheadByMoreJobsThanThereAreWorkers(t *testing.T) {
	const workers, many = 16, 1000
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		var balance jobs.Balance
		turn := func(waitingRetries, waitingNew int) (retries, newItems int) {
			free := 1 + random.IntN(workers)
			retries = balance.RetrySlots(free, waitingRetries, waitingNew)
			newItems = min(waitingNew, free-retries)
			balance = balance.After(retries, newItems)
			return retries, newItems
		}

		ahead := 0
		for range 200 {
			retries, newItems := turn(many, many)
			ahead += retries - newItems
			if ahead > workers || ahead < -workers {
				t.Fatalf("seed %d: retries are ahead by %d jobs", seed, ahead)
			}
		}
		for _, waiting := range [][2]int{{many, 0}, {0, many}} {
			for range 200 {
				turn(waiting[0], waiting[1])
			}
			allRetries, allNew := 0, 0
			for allRetries == 0 || allNew == 0 {
				if max(allRetries, allNew) >= 2*workers {
					t.Fatalf("seed %d: after only %v were waiting, %d retries and %d new items started", seed, waiting, allRetries, allNew)
				}
				retries, newItems := turn(many, many)
				allRetries, allNew = allRetries+retries, allNew+newItems
			}
		}
	}
}

// Rules: LIB-2.9
func TestASingleWorkerAlternates(t *testing.T) {
	var got []int
	var balance jobs.Balance
	for _, waiting := range []int{9, 9, 9, 0, 9} {
		retries := balance.RetrySlots(1, waiting, waiting)
		balance = balance.After(retries, min(waiting, 1-retries))
		got = append(got, retries)
	}
	if fmt.Sprint(got) != "[1 0 1 0 0]" {
		t.Errorf("retries in each turn: %v", got)
	}
}

// Rules: LIB-2.9, STO-7.2
func TestLeasesOfAWrongClockComeBeforeTheLongestDue(t *testing.T) {
	leases := []inbox.Lease{{Item: 1, Until: 100}, {Item: 3, Until: 90}, {Item: 2, Until: 90}, {Item: 4, Granted: 900, Until: 960}}
	jobs.SortLongestDueFirst(leases, 100)
	if got := fmt.Sprint(leases[0].Item, leases[1].Item, leases[2].Item, leases[3].Item); got != "4 2 3 1" {
		t.Errorf("got %s", got)
	}
}

// Rules: LIB-7.1
func TestADelayIsRoundedUpToAWholeSecond(t *testing.T) {
	for _, c := range []struct{ delay, nanoseconds, want int64 }{{2, 0, 2}, {2, 1, 3}, {2, 999_999_999, 3}, {0, 5, 0}} {
		if got := jobs.RoundUpDelay(c.delay, time.Unix(100, c.nanoseconds)); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// Rules: LIB-2.10
func TestASubscriptionIsMadeForANameOnlyWithItsHash(t *testing.T) {
	own := jobs.QueueSubscription("billing", "refunds")
	for _, c := range []struct {
		subscription, queue string
		want                bool
	}{{"billing", "invoices", true}, {own, "refunds", true}, {own, "moved", false}, {"billing.refunds", "refunds", false}} {
		if got := jobs.MadeFor("billing", c.subscription, c.queue); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// Rules: PY-7.5
func TestConsumerNameUndoesQueueSubscription(t *testing.T) {
	const queue = "refunds.late"
	longest := strings.Repeat("n", 55)
	cut, ofOtherQueue := jobs.QueueSubscription(longest+"n", queue), jobs.QueueSubscription("billing", "orders")
	for _, c := range []struct{ subscription, want string }{
		{"billing.eu", "billing.eu"},
		{jobs.QueueSubscription("billing", queue), "billing"},
		{jobs.QueueSubscription("billing.eu", queue), "billing.eu"},
		{jobs.QueueSubscription(longest, queue), longest},
		{cut, cut},
		{ofOtherQueue, ofOtherQueue},
	} {
		if got := jobs.ConsumerName(c.subscription, queue); got != c.want {
			t.Errorf("%s: got %s, want %s", c.subscription, got, c.want)
		}
	}
}
