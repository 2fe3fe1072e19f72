package tundish

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
)

// periodicCalls is what the running calls of PublishEvery on one inbox share. The zero value is ready for
// use, and safe for concurrent use.
type periodicCalls struct {
	mu      sync.Mutex
	running map[periodicName]int // the number of calls
	isTaken bool                 // a call is using the database
	waiting []chan struct{}      // each is closed when its call may use the database
}

type periodicName struct{ queue, key string }

// enter counts a call until leave is called. isSecond reports whether another one has the same queue and key.
func (c *periodicCalls) enter(queue, key string) (isSecond bool, leave func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running == nil {
		c.running = map[periodicName]int{}
	}
	name := periodicName{queue, key}
	c.running[name]++
	return c.running[name] > 1, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.running[name]--; c.running[name] == 0 {
			delete(c.running, name)
		}
	}
}

// acquire waits until no other call uses the database, or returns the error of ctx. After nil, the caller
// must call release.
//
// Many schedules are due together, as at a full hour. If each replica tried all of them at once, they would
// fill the queue for the write lock and the server's connections, only to learn that another came first
// (LIB-12.7).
func (c *periodicCalls) acquire(ctx context.Context) error {
	c.mu.Lock()
	if !c.isTaken {
		c.isTaken = true
		c.mu.Unlock()
		return nil
	}
	admitted := make(chan struct{})
	c.waiting = append(c.waiting, admitted)
	c.mu.Unlock()

	select {
	case <-admitted:
		return nil
	case <-ctx.Done():
	}
	c.mu.Lock()
	i := slices.Index(c.waiting, admitted)
	if i >= 0 {
		c.waiting = slices.Delete(c.waiting, i, i+1)
	}
	c.mu.Unlock()
	if wasAdmitted := i < 0; wasAdmitted {
		c.release()
	}
	return ctx.Err()
}

// release admits a waiting call. It chooses at random, so that replicas work on different schedules.
func (c *periodicCalls) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) == 0 {
		c.isTaken = false
		return
	}
	i := rand.IntN(len(c.waiting))
	close(c.waiting[i])
	c.waiting = slices.Delete(c.waiting, i, i+1)
}
