package outbox

// slot is the place of a job in the pool of a worker. A slow job leaves the pool while it
// waits for its receiver, but not while it waits for the store. Otherwise a worker on a
// slow disk would take more and more lanes and finish none (OUT-6).
type slot struct {
	w        *worker
	writes   int  // running changes of the store
	slow     bool // the job is older than SlowAfter
	finished bool
}

func (s *slot) occupied() bool { return !s.finished && (!s.slow || s.writes > 0) }

// update runs fn, which changes the fields, and counts the slot again.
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

// beginWrite says that a change of the store begins. Call done after it. S is nil outside of a
// worker.
func (s *slot) beginWrite() (end func()) {
	if s == nil {
		return func() {}
	}
	s.update(func() { s.writes++ })
	return func() { s.update(func() { s.writes-- }) }
}
