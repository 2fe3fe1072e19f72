package app_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const oneLongJob = "share=one consume=on_ack limit=1 lease=5000 attempts=2"

func (h *house) wantUnfinishedAge(want int64) {
	h.Helper()
	all, err := h.FilteredOverview(h.Context())
	h.must(err)
	if got := all.Subscriptions[0].UnfinishedAge; got != want {
		h.Errorf("the oldest unfinished job is %d seconds old, want %d", got, want)
	}
}

// retryLater leases the next job, which must be item, and gives it back for a long time.
func (h *house) retryLater(item int64) {
	h.Helper()
	h.pull("s", "w")
	h.must(errorOf(h.Nack(h.Context(), app.Nack{Items: []int64{item}, Subscriber: "w", Subscription: "s", Delay: 5000})))
}

// exhaust fails both attempts of the next job, which must be item.
func (h *house) exhaust(item int64) {
	h.Helper()
	for range 2 {
		h.pull("s", "w")
		h.nack(item)
	}
}

// Job 1 is published at 1000, and job 2 at 1100. The overview is read at 2000.
// Rules: VIEW-9.10
func TestUnfinishedAgeFollowsTheOldestJobThroughItsStates(t *testing.T) {
	const ofFirst, ofSecond = 1000, 900
	for name, row := range map[string]struct {
		change func(*house)
		want   int64
	}{
		"waiting":               {func(*house) {}, ofFirst},
		"running":               {func(h *house) { h.pull("s", "w") }, ofFirst},
		"due for a retry":       {func(h *house) { h.pull("s", "w"); h.nack(1) }, ofFirst},
		"waiting for its retry": {func(h *house) { h.retryLater(1) }, ofFirst},
		"paused":                {func(h *house) { h.must(h.SetPaused(h.Context(), "s", true)) }, ofFirst},
		"without a worker":      {func(h *house) { h.must(h.Unsubscribe(h.Context(), "s", "w")) }, ofFirst},
		"done":                  {func(h *house) { h.ack(1, "w") }, ofSecond},
		"dead":                  {func(h *house) { h.exhaust(1) }, ofSecond},
		"dead before a retry":   {func(h *house) { h.exhaust(1); h.retryLater(2) }, ofSecond},
		"all dead or done":      {func(h *house) { h.exhaust(1); h.ack(2, "w") }, 0},
		"due before a running one": {func(h *house) {
			h.pull("s", "w")
			h.pull("s", "w")
			h.nack(1)
		}, ofFirst},
		"unparked": {func(h *house) {
			h.exhaust(1)
			h.must(errorOf(h.Unpark(h.Context(), app.Unpark{Items: []int64{1}, Subscription: "s"})))
		}, ofFirst},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHouse(t)
			h.subscribe("s", "w", rules(oneLongJob))
			h.publish("q", "1")
			h.at(1100)
			h.publish("q", "2")
			row.change(h)
			h.at(2000)
			h.wantUnfinishedAge(row.want)
		})
	}
}

// Rules: VIEW-9.10
func TestJobIsUnfinishedUntilItsLastLeaseRunsOut(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", rules("share=one consume=on_ack lease=100 attempts=1"))
	h.publish("q", "1")
	h.pull("s", "w")
	h.at(1099)
	h.wantUnfinishedAge(99)
	h.at(1100) // no pull has parked it yet
	h.wantUnfinishedAge(0)
}

// Rules: VIEW-9.10
func TestOnlySubscriptionsThatLeaseHaveUnfinishedJobs(t *testing.T) {
	for changes, want := range map[string]int64{"": 0, "share=one": 0, "consume=on_ack": 0, "share=one consume=on_ack": 60} {
		h := newHouse(t)
		h.subscribe("s", "w", rules(changes))
		h.publish("q", "1")
		h.at(1060)
		h.wantUnfinishedAge(want)
	}
}

// Rules: VIEW-9.10
func TestRejectedItemIsNoUnfinishedJob(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", rules(oneLongJob+" filter=.payload"))
	h.publish("q", "false")
	h.at(1100)
	h.wantUnfinishedAge(0)
	h.publish("q", "true")
	h.at(1160)
	h.wantUnfinishedAge(60)
}

// Rules: VIEW-9.10
func TestDelayedJobHasNoAgeBeforeItsTime(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", rules(oneLongJob))
	h.delay("1", 9000)
	h.at(9999)
	h.wantUnfinishedAge(0)
	h.at(10_060)
	h.wantUnfinishedAge(60)
	h.pull("s", "w") // it becomes an item only now
	h.at(10_070)
	h.wantUnfinishedAge(10)
}

// Rules: VIEW-9.10
func TestJobBehindADeadLetterIsUnfinished(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", ordered(rules(oneLongJob)))
	h.put(keyed("a"))
	h.at(1100)
	h.put(keyed("a"))
	h.exhaust(1)
	h.pull("s", "w") // job 2 joins the line
	h.at(2000)
	h.wantUnfinishedAge(900)
}

// Rules: VIEW-9.10
func TestExpiredJobIsUnfinishedOnlyWhileItRuns(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", rules(oneLongJob))
	for i := range int64(3) {
		h.at(1000 + 100*i)
		h.expire("1", 500)
	}
	h.at(1300)
	h.publish("q", "4")
	h.retryLater(1)
	h.retryLater(2)
	h.pull("s", "w")
	h.retryLater(4)
	h.wantUnfinishedAge(300)

	h.at(2000)
	h.wantUnfinishedAge(800) // job 3 is running
	h.ack(3, "w")
	h.wantUnfinishedAge(700)
	h.ack(4, "w")
	h.wantUnfinishedAge(0)
}

// An overview lists only the first 1,000 open leases. Here, those are all dead letters that no pull has parked yet.
// Rules: VIEW-9.10
func TestUnfinishedJobIsFoundBehindMoreLeasesThanAreListed(t *testing.T) {
	const dead = 1001
	h := newHouse(t)
	h.subscribe("s", "w", rules("share=one consume=on_ack lease=100 attempts=1"))
	h.fill("q", dead)
	h.leaseAll(dead)
	h.at(1090)
	h.publish("q", "1")
	h.pull("s", "w")
	h.at(1150)
	h.wantUnfinishedAge(60)
}

// wrappedStore passes each of its snapshots through wrap.
type wrappedStore struct {
	storage.Store
	wrap func(storage.Reader) storage.Reader
}

func (s wrappedStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.Store.View(ctx, func(r storage.Reader) error { return fn(s.wrap(r)) })
}

// unfinishedAgeThrough returns the first subscription's UnfinishedAge, as read from wrapped snapshots.
func (h *house) unfinishedAgeThrough(wrap func(storage.Reader) storage.Reader) int64 {
	h.Helper()
	all, err := h.callerOn(wrappedStore{h.store, wrap}, slog.DiscardHandler).Overview(h.Context())
	h.must(err)
	return all.Subscriptions[0].UnfinishedAge
}

// damagedReader has lost the items 1 and 2, but not their leases.
type damagedReader struct{ storage.Reader }

func (r damagedReader) Item(id int64) (inbox.Item, bool, error) {
	if id <= 2 {
		return inbox.Item{}, false, nil
	}
	return r.Reader.Item(id)
}

// Rules: VIEW-9.10
func TestLeaseWithoutItsItemHasNoAge(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", rules(oneLongJob))
	for i := range int64(3) {
		h.at(1000 + 100*i)
		h.retryLater(h.publish("q", "1"))
	}
	h.at(1260)
	h.equal("the age", h.unfinishedAgeThrough(func(r storage.Reader) storage.Reader { return damagedReader{r} }), int64(60))
}

// readCounts is what a report has asked of the store.
type readCounts struct{ leaseQueries, leases, items int }

type countingReader struct {
	storage.Reader
	counts *readCounts
}

func (r countingReader) Leases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	leases, err := r.Reader.Leases(subscription, query)
	r.counts.leaseQueries++
	r.counts.leases += len(leases)
	return leases, err
}

func (r countingReader) CountLeases(subscription string, query storage.LeaseQuery) (int64, error) {
	r.counts.leaseQueries++
	return r.Reader.CountLeases(subscription, query)
}

func (r countingReader) Item(id int64) (inbox.Item, bool, error) {
	r.counts.items++
	return r.Reader.Item(id)
}

// The counts of leases are those of an overview without the age.
// Rules: VIEW-9.11
func TestUnfinishedAgeReadsOneItemAndNoFurtherLease(t *testing.T) {
	const dead, retries = 1500, 1500
	h := newHouse(t)
	h.subscribe("s", "w", rules(oneLongJob))
	h.fill("q", dead+retries)
	h.must(h.store.Update(h.Context(), func(w storage.Writer) error {
		leases := make([]inbox.Lease, dead+retries)
		for i := range leases {
			leases[i] = inbox.Lease{Subscription: "s", Item: int64(i + 1), Granted: 1000, Until: 9000, Attempts: 1, Parked: i < dead}
		}
		return w.PutLease(leases...)
	}))
	h.at(1060)

	var counts readCounts
	age := h.unfinishedAgeThrough(func(r storage.Reader) storage.Reader { return countingReader{r, &counts} })
	const listedOpen, listedDead = 1000, 100
	want := readCounts{leaseQueries: 9, leases: listedOpen + retries + listedDead, items: 1}
	if counts != want || age != 60 {
		t.Errorf("got the age %d after %+v, want 60 after %+v", age, counts, want)
	}
}
