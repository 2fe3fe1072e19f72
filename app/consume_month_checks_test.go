package app_test

import (
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// spendQuota gives a single worker more rate-limited jobs than it can call between two retries, and
// ordinary ones behind them. No due job may wait while the worker makes two calls for each open one.
func (m *month) spendQuota() {
	const limited, others = 60, 5
	m.bankDown = false
	m.shift(false) // no other job is new afterwards
	m.quotaSpent = true
	m.publishKinds("q", slices.Concat(slices.Repeat([]string{"limited"}, limited), slices.Repeat([]string{"fine"}, others)))
	newest := int64(len(m.jobs))

	stop := m.work(1)
	dueAtCall := map[int64]int{} // the worker's number of calls when a job was first seen due
	asked := map[int64]time.Time{}
	for range 400 {
		elapse(100 * time.Millisecond)
		m.mu.Lock()
		for id := newest - limited - others + 1; id <= newest; id++ {
			job := m.jobs[id]
			if since, seen := asked[id]; !seen || !since.Equal(job.notBefore) || job.handled || time.Until(job.notBefore) > 0 {
				asked[id], dueAtCall[id] = job.notBefore, m.calls["q"]
			}
			if waited := m.calls["q"] - dueAtCall[id]; waited > 2*(limited+others) {
				m.Errorf("job %d (%s) has been due for %d calls", id, job.kind, waited)
				dueAtCall[id] = m.calls["q"]
			}
		}
		m.mu.Unlock()
	}
	stop()
	m.quotaSpent = false
}

// unparkAll retries the dead letters of both queues, as people do after an outage.
func (m *month) unparkAll() {
	parked := m.deadLetters()
	done, err := m.Unpark(m.Context(), app.Unpark{Subscription: "s", Items: slices.Sorted(maps.Keys(parked))})
	m.must(err)
	queues := map[string]bool{}
	for _, id := range done {
		job := m.jobs[id]
		job.attempt, job.failedAt, queues[job.queue] = 0, time.Time{}, true
	}
	m.equal("unparked jobs", len(done), len(parked))
	m.equal("their queues", queues, map[string]bool{"q": true, "refunds": true})
	m.equal("dead letters afterwards", len(m.deadLetters()), 0)
}

// checkStoredItems allows the queue q its limit, the jobs that are not done, and a few that were
// finished since retention last spared them. A worker that has stopped in an outage leaves live
// leases, and the latest publishes cannot remove the items after those (RET-1.4).
func (m *month) checkStoredItems(justPublished int) {
	const finishedLately = 100
	extra := int64(finishedLately)
	if m.holdsOldJob() {
		extra = max(extra, int64(justPublished))
	}
	counts, err := m.Queues(m.Context())
	m.must(err)
	var undone int64
	for _, job := range m.jobs {
		if job.queue == "q" && job.attempt > 0 && !job.handled && !job.reported {
			undone++
		}
	}
	if counts[0].Count > m.limit+undone+extra {
		m.Errorf("the queue keeps %d items at a limit of %d, and %d jobs are not done", counts[0].Count, m.limit, undone)
	}
}

// holdsOldJob reports whether a job of the queue q that is past the limit still counts as running.
func (m *month) holdsOldJob() bool {
	var leases []inbox.Lease
	m.must(m.store.View(m.Context(), func(r storage.Reader) (err error) {
		leases, err = r.Leases("s", storage.LeaseQuery{})
		return err
	}))
	return slices.ContainsFunc(leases, func(l inbox.Lease) bool {
		return l.Held(time.Now().Unix()) && m.jobs[l.Item].queue == "q" && m.jobsAfter(l.Item) >= m.limit
	})
}

// jobsAfter counts the jobs that were published to the queue q after an item.
func (m *month) jobsAfter(item int64) (count int64) {
	for id, job := range m.jobs {
		if id > item && job.queue == "q" {
			count++
		}
	}
	return count
}

// checkFates looks for lost jobs, after those that were removed before the first worker.
func (m *month) checkFates(early int64) {
	parked, reported := m.deadLetters(), 0
	for id, job := range m.jobs {
		if job.reported {
			reported++
		}
		if id > early && !job.handled && !parked[id] && !job.reported {
			m.Errorf("job %d (%s) was lost", id, job.kind)
		}
	}
	m.Logf("%d jobs: %d removed before the first worker, %d dead letters, %d removed after a week", len(m.jobs), early, len(parked), reported)
	m.equal("some dead letters stay, and some were removed", len(parked) > 0 && reported > 0, true)
}
