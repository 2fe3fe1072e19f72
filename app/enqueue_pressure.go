package app

import (
	"context"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// backPressure slows Enqueue down while messages get their ids too slowly (LIB-18.7). It applies to all queues of an
// Inbox, because they are numbered in turn, under the same lock. It is safe for concurrent use.
type backPressure struct {
	mu          sync.Mutex
	lag         int64     // see [inbox.NumberingLag]
	pausedUntil time.Time // Enqueue starts no commit before this
}

func (p *backPressure) setLag(lag int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lag = lag
}

// pauseAfter starts the pause that follows a commit.
func (p *backPressure) pauseAfter(commitTime time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pausedUntil = time.Now().Add(inbox.EnqueuePause(p.lag, commitTime))
}

// await waits until the pause is over, but leaves most of the time until the deadline for storing the message.
func (p *backPressure) await(ctx context.Context) {
	p.mu.Lock()
	pause := time.Until(p.pausedUntil)
	p.mu.Unlock()

	if deadline, ok := ctx.Deadline(); ok {
		pause = min(pause, time.Until(deadline)/4)
	}
	if pause > 0 {
		sleep(ctx, pause)
	}
}
