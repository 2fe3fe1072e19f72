package outbox

import "time"

// slot is a job's place in the pool of a worker. A slow job gives up its place while it waits for
// its receiver, but occupies it again while it writes to the store. Otherwise a worker on a slow
// disk would take more and more lanes and finish none (OUT-6). The worker's mutex guards the
// fields.
type slot struct {
	w        *worker
	writes   int  // write transactions in progress
	slow     bool // the job is older than SlowAfter
	finished bool
	release  func(delivered bool) // ends the job for the pool, and frees its lane; only the first call counts
}

// occupied reports whether the job counts against Config.Workers.
func (s *slot) occupied() bool { return !s.finished && (!s.slow || s.writes > 0) }

// update calls fn to change the slot's fields under the worker's mutex, and adjusts the worker's
// count of slots in use.
func (s *slot) update(fn func()) {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	before := s.occupied()
	fn()
	switch after := s.occupied(); {
	case after && !before:
		s.w.slotsInUse++
	case before && !after:
		s.w.slotsInUse--
		s.w.wakeIfLanesWait()
	}
}

// beginWrite occupies the slot for a write to the store, until end is called. It does nothing on a
// nil slot, which is what a job of DeliverOnce has.
func (s *slot) beginWrite() (end func()) {
	if s == nil {
		return func() {}
	}
	s.update(func() { s.writes++ })
	return func() { s.update(func() { s.writes-- }) }
}

// releaseDeliveredAfter lets the lane's next job start after limit, unless stop is called first, although
// this job's delivered hook is still running (OUT-7.9). It does nothing on a nil slot.
func (s *slot) releaseDeliveredAfter(limit time.Duration) (stop func() bool) {
	if s == nil {
		return func() bool { return false }
	}
	return time.AfterFunc(limit, func() { s.release(true) }).Stop
}
