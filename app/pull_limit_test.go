package app_test

import (
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

func countingPull() app.Pull {
	return app.Pull{Due: true, Subscriber: "w", Control: app.PullControl{CountsLeases: true}}
}

// pullCounting pulls for w as a hook without a session does, and returns the ids of the items.
func (h *house) pullCounting() (ids []int64) {
	h.Helper()
	request := countingPull()
	request.Whole = func(item inbox.Item) { ids = append(ids, item.ID) }
	h.pullAs(request)
	return ids
}

// Rules: JOB-1.7
func TestACountingPullFillsOnlyWhatIsLeftOfTheLimit(t *testing.T) {
	for name, isOrdered := range map[string]bool{"unordered": false, "ordered by key": true} {
		t.Run(name, func(t *testing.T) {
			h := newHouse(t)
			h.fill("q", 9)
			jobRules := rules("share=one consume=on_ack limit=3")
			jobRules.OrderByKey = isOrdered
			h.subscribe("s", "w", jobRules)
			h.wantEqual(h.pullCounting(), []int64{1, 2, 3})

			writes := h.store.updates.Load()
			h.wantEqual(h.pullCounting(), []int64(nil))
			h.wantEqual(h.store.updates.Load(), writes)

			h.ack(2, "w")
			h.wantEqual(h.pullCounting(), []int64{4})
			h.ack(1, "w")
			h.ack(4, "w")
			h.wantEqual(h.pullCounting(), []int64{5, 6})
		})
	}
}

// Rules: JOB-1.7
func TestACountingPullWithoutALimitWaitsUntilNoJobIsHeld(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	h.subscribe("s", "w", rules("share=one consume=on_ack"))
	h.wantEqual(h.pullCounting(), []int64{1, 2})

	h.fill("q", 2)
	h.ack(1, "w")
	h.wantEqual(h.pullCounting(), []int64(nil))
	h.ack(2, "w")
	h.wantEqual(h.pullCounting(), []int64{3, 4})
}

// Rules: JOB-1.7
func TestACountingPullLimitsOnlyJobs(t *testing.T) {
	for _, changes := range []string{"limit=1", "limit=1 consume=on_ack", "limit=1 share=one"} {
		h := newHouse(t)
		h.fill("q", 2)
		h.subscribe("s", "w", rules(changes))
		h.wantEqual(h.pullCounting(), []int64{1})
		h.wantEqual(h.pullCounting(), []int64{2})
	}
}

// Rules: JOB-1.7
func TestParallelCountingPullsShareTheLimit(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	h.subscribe("s", "w", rules("share=one consume=on_ack limit=1"))

	h.store.between = func() { h.wantEqual(h.pullCounting(), []int64{1}) }
	h.wantEqual(h.pullCounting(), []int64(nil))
}

// Rules: JOB-1.7
func TestACountingWatcherFindsNoJobThatItsPullWouldHoldBack(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	h.subscribe("s", "w", rules("share=one consume=on_ack limit=1"))
	h.pullCounting()
	watcher, err := h.WatchWaking(countingPull())
	h.must(err)

	pending, err := watcher.Look(t.Context())
	h.must(err)
	h.wantEqual(pending, app.Pending{})

	h.ack(1, "w")
	pending, err = watcher.Look(t.Context())
	h.must(err)
	h.wantEqual(pending, app.Pending{Items: 1, First: 2, Subscriber: "w"})
}
