package outbox

import (
	"math/rand/v2"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// rivalMemory is for how long a worker expects further races after it has lost a lane to another.
const rivalMemory = 2 * time.Second

// hasRivals reports whether another worker has lately taken a lane first.
func (s *Service) hasRivals() bool {
	return s.clock.Elapsed() < time.Duration(s.rivalsUntil.Load())
}

// spreadOut shuffles the due lanes of a scan if other workers compete for them, since all find them in the
// same order. The oldest lane stays first, so that none can starve (OUT-3.3).
func (w *worker) spreadOut(due []outbox.Lane) {
	if len(due) > 1 && w.s.hasRivals() {
		rest := due[1:]
		rand.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
	}
}

// countMiss notes that a queued lane had no work left. If rivals have taken many, it drops the queue,
// so that a new scan follows. The caller holds w.mu.
func (w *worker) countMiss() {
	w.misses++
	if outdated := 2*w.misses >= w.s.config.Workers; outdated && w.continuous && len(w.queue) > 0 && w.s.hasRivals() {
		w.queue, w.moreInStore, w.scanNeeded = nil, false, true
	}
}
