package tundish

import "sync"

// periodicCalls is what the running calls of PublishEvery on one inbox share. The zero value is ready for
// use, and safe for concurrent use.
type periodicCalls struct {
	mu      sync.Mutex
	running map[periodicName]int // the number of calls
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
