package inbox

import "time"

const (
	// MaxEnqueueLag is the highest lag that [EnqueuePause] distinguishes.
	MaxEnqueueLag = 5
	// MaxEnqueuePause limits the result of [EnqueuePause].
	MaxEnqueuePause = 100 * time.Millisecond
)

// EnqueuePause returns the shortest time from the end of one commit of Enqueue to the start of the next (LIB-18.7). lag
// is the number of checks by which the numbering of the queue is behind, and each halves the rate of a caller that
// enqueues without a break. The pause is a multiple of the time that the commit took, so it suits fast and slow servers
// alike.
func EnqueuePause(lag int, commitTime time.Duration) time.Duration {
	slowdown := time.Duration(1) << min(lag, MaxEnqueueLag)
	return min((slowdown-1)*commitTime, MaxEnqueuePause)
}
