package inbox

import "time"

const (
	// maxHalvings limits how often [EnqueuePause] halves a caller's rate.
	maxHalvings = 5
	// MaxEnqueuePause limits the result of [EnqueuePause].
	MaxEnqueuePause = 100 * time.Millisecond
	// MaxNumberedTogether limits the size of a group of [GroupForNumbering].
	MaxNumberedTogether = 32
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

// GroupForNumbering divides queues into groups whose messages get their ids in one transaction (LIB-18.4). waiting
// returns how many of a queue's messages the caller has enqueued. Unless a group has only one queue, it has at most
// [MaxRelease] of those, which keeps its transaction short unless other processes have left a backlog.
func GroupForNumbering[Queue any](queues []Queue, waiting func(Queue) int64) (groups [][]Queue) {
	var messages int64 // of the last group
	for _, queue := range queues {
		last := len(groups) - 1
		if fits := last >= 0 && len(groups[last]) < MaxNumberedTogether && messages+waiting(queue) <= MaxRelease; !fits {
			groups, last, messages = append(groups, nil), last+1, 0
		}
		groups[last] = append(groups[last], queue)
		messages += waiting(queue)
	}
	return groups
}
