// Package outage decides when a worker tries again a prompt that was given up with an unknown outcome (OUT-14.8).
//
// Such a prompt gets one try when its receiver answers, and then a pause that grows with its age. An outage ends no
// pause, because nothing tells a prompt that has met an outage from one that causes it.
package outage

import "time"

const (
	// minPause is the shortest pause after a try.
	minPause = 5 * time.Minute
	// pausesPerAge makes a pause a quarter of the prompt's age.
	pausesPerAge = 4
	// reviewInterval is how long a worker may overlook a prompt that another has given up. It keeps a busy workspace
	// from being reviewed after each delivery. No pause is shorter, so none that begins in a review ends before the next.
	reviewInterval = minPause
	// readsPerSecond is how many given-up prompts the reviews of a workspace may read on average. A review reads the
	// rejected ones too, so without it the cost of a busy workspace would grow with their number.
	readsPerSecond = 100
)

// Receiver is what one worker remembers of a workspace's receiver. It says when the worker must review the
// workspace, which means to read its given-up prompts and try those that are not in a pause.
//
// Times are those of a monotonic clock. The zero value is ready to use. It is not safe for concurrent use.
type Receiver struct {
	nextReview   time.Duration            // an earlier answer needs no review
	restEnd      time.Duration            // an earlier answer gets none, even if a prompt is due
	pauseEnds    map[string]time.Duration // by the id of the prompt
	isLedgerDown bool
}

// Answered records a delivery or a clear verdict, and reports whether the workspace needs a review.
func (r *Receiver) Answered(now time.Duration) (needsReview bool) {
	if now < max(r.nextReview, r.restEnd) {
		return false
	}

	r.nextReview = now + reviewInterval
	for id, end := range r.pauseEnds {
		if end <= now {
			delete(r.pauseEnds, id)
		} else {
			r.nextReview = min(r.nextReview, end)
		}
	}
	return true
}

// Queried records whether the ledger has answered, and reports whether the workspace needs a review. A ledger may
// work while sends do not, so only its return counts as an answer of the receiver.
func (r *Receiver) Queried(isAnswered bool, now time.Duration) (needsReview bool) {
	hasReturned := isAnswered && r.isLedgerDown
	r.isLedgerDown = !isAnswered
	return hasReturned && r.Answered(now)
}

// Reviewed records how many prompts a review has read. The more they were, the longer the next one must wait.
func (r *Receiver) Reviewed(prompts int, now time.Duration) {
	r.restEnd = now + time.Duration(prompts/readsPerSecond)*time.Second
}

// GaveUp records that the worker has given up a prompt, so that the next answer leads to a review.
func (r *Receiver) GaveUp() { r.nextReview = 0 }

// Tried begins the pause of a prompt that has got its try. Its age counts from its acceptance.
func (r *Receiver) Tried(id string, age, now time.Duration) {
	if r.pauseEnds == nil {
		r.pauseEnds = map[string]time.Duration{}
	}
	r.pauseEnds[id] = now + max(age/pausesPerAge, minPause)
}

// IsInPause reports whether the worker must leave a prompt alone.
func (r *Receiver) IsInPause(id string, now time.Duration) bool { return now < r.pauseEnds[id] }
