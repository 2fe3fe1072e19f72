package inbox

import "time"

const (
	// maxHalvings limits how often [EnqueuePause] halves a caller's rate.
	maxHalvings = 5
	// MaxEnqueuePause limits the result of [EnqueuePause].
	MaxEnqueuePause = 100 * time.Millisecond
)

// NumberingLag returns by how many seconds the numbering of a queue is late, if its first waiting message has been due
// since dueAt. Both times are whole Unix seconds, so a difference of one does not show that a second has passed.
func NumberingLag(dueAt, now int64) int64 {
	if dueAt >= now {
		return 0
	}
	return now - dueAt - 1
}

// EnqueuePause returns the shortest time from the end of one commit of Enqueue to the start of the next (LIB-18.7). Each
// second of lag halves the rate of a caller that enqueues without a break. The pause is a multiple of the time that the
// commit took, so it suits fast and slow servers alike.
func EnqueuePause(lag int64, commitTime time.Duration) time.Duration {
	slowdown := int64(1) << min(max(lag, 0), maxHalvings)
	return min(time.Duration(slowdown-1)*commitTime, MaxEnqueuePause)
}
