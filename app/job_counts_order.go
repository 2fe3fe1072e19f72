package app

import (
	"maps"
	"math"
	"slices"

	"github.com/tundish-go/tundish/app/internal/parking"
)

// addLines counts the jobs that the position has passed, and that wait for their keys. Those behind a dead letter are held up (KEY-2.3).
func (c *jobCounter) addLines() error {
	if !isOrdered(c.reader, c.sub) {
		return nil
	}
	waiting, _, err := c.reader.Lines().CountWaiting(c.sub.Name)
	if err != nil || waiting == 0 {
		return err
	}
	dead, err := parking.Leases(c.reader, c.sub, c.now, math.MaxInt32)
	if err != nil {
		return err
	}
	ids := make([]int64, len(dead))
	for i, lease := range dead {
		ids[i] = lease.Item
	}
	heldUp, err := c.reader.Lines().CountBehind(c.sub.Name, ids)
	c.counts.HeldUp += heldUp
	c.counts.Waiting += waiting - heldUp
	return err
}

// heldUpAmongUnread returns which of the first count items after the position have a key that a dead letter holds.
func (c *jobCounter) heldUpAmongUnread(count int) (map[int64]bool, error) {
	if !isOrdered(c.reader, c.sub) {
		return nil, nil
	}
	jobs, err := c.reader.Lines().JobsFrom(c.sub.Name, c.sub.Rules.Queue, c.sub.Scan+1, count)
	if err != nil {
		return nil, err
	}
	behind := map[int64][]int64{} // by holder
	for _, job := range jobs {
		behind[job.Holder] = append(behind[job.Holder], job.Item)
	}
	holders, err := c.leasesOn(slices.Sorted(maps.Keys(behind)))
	isHeldUp := map[int64]bool{}
	for _, holder := range holders {
		for _, item := range behind[holder.Item] {
			isHeldUp[item] = holder.IsParked(c.sub.Rules, c.now)
		}
	}
	return isHeldUp, err
}
