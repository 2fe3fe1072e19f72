package app

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// reservePlace reports whether the item of an ended lease may run now. A crash ends all handlers of the process, so
// the consumers of an Inbox have one place for a suspect between them. Other items need none (LIB-17).
func (c *consumerRun) reservePlace(ended inbox.Lease) bool {
	if !jobs.IsSuspect(ended) {
		return true
	}
	isReserved := c.in.runsSuspect.CompareAndSwap(false, true)
	if isReserved {
		c.suspect = ended.Item
	}
	return isReserved
}

// freeUnusedPlace gives up the place for a suspect if its item was not leased after all, or once its result is
// stored. Any earlier, the next suspect could crash the process and lose that result.
func (c *consumerRun) freeUnusedPlace() {
	if c.suspect == 0 || slices.ContainsFunc(c.jobs, func(j *job) bool { return j.lease.Item == c.suspect }) {
		return
	}
	c.suspect = 0
	c.in.runsSuspect.Store(false)
	c.ahead, c.mayHaveItems, c.noRetriesAt = nil, true, 0 // the next suspect was left out
}
