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
	lags        map[string]int64 // of the queues that lag: see [inbox.NumberingLag]
	pausedUntil time.Time        // Enqueue starts no commit before this
}

func (p *backPressure) setLag(queue string, lag int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.lags, queue)
	if lag > 0 {
		p.lags[queue] = lag
	}
}

func (p *backPressure) forgetLags() {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.lags)
}

// pauseAfter starts the pause that follows a commit.
func (p *backPressure) pauseAfter(commitTime time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var worst int64
	for _, lag := range p.lags {
		worst = max(worst, lag)
	}
	p.pausedUntil = time.Now().Add(inbox.EnqueuePause(worst, commitTime))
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
