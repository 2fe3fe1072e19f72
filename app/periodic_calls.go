package app

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/tundish-go/tundish/domain"
)

// periodicCalls is what the running calls of PublishEvery on one inbox share. The zero value is ready for
// use, and safe for concurrent use.
type periodicCalls struct {
	mu      sync.Mutex
	running map[periodicName]*periodicCall // the latest call
	isTaken bool                           // a call is using the database
	waiting []chan struct{}                // each is closed when its call may use the database
}

type periodicName struct{ queue, key string }

// periodicCall is one call of PublishEvery.
type periodicCall struct {
	contextErr func() error // returns an error once the call is about to return
}

// enter records a call until leave is called. It refuses the call if another has the same queue and key, because two
// schedules would lose each other's runs. One whose context has ended does not count, so that a program can replace a
// schedule without waiting for it (LIB-12.6).
func (c *periodicCalls) enter(ctx context.Context, queue, key string) (leave func(), _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	name := periodicName{queue, key}
	if other := c.running[name]; other != nil && other.contextErr() == nil {
		return nil, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the key %q already has a schedule in the queue %q", key, queue),
			Remedy: "give each schedule its own key, or end the context of the first call to replace it",
		}
	}

	if c.running == nil {
		c.running = map[periodicName]*periodicCall{}
	}
	call := &periodicCall{contextErr: ctx.Err}
	c.running[name] = call
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.running[name] == call {
			delete(c.running, name)
		}
	}, nil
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
