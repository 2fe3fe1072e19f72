package outbox

import (
	"context"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// taskPool runs one kind of a worker's background work, such as sweeps, so that a slow task delays no
// other. Each task has a key, such as its workspace, and only one task runs for a key at a time.
type taskPool[Key comparable] struct {
	wg      *sync.WaitGroup
	slots   chan struct{} // has an element for each task that is younger than SlowAfter
	started sync.Map      // the keys of the tasks that run or wait for a slot
}

func newTaskPool[Key comparable](wg *sync.WaitGroup, slots int) *taskPool[Key] {
	return &taskPool[Key]{wg: wg, slots: make(chan struct{}, slots)}
}

// has reports whether a task with this key runs or waits.
func (p *taskPool[Key]) has(key Key) bool {
	_, ok := p.started.Load(key)
	return ok
}

// start runs task in a new goroutine once a slot is free, unless ctx ends before that. It does
// nothing and returns false if the key has a task already.
func (p *taskPool[Key]) start(ctx context.Context, key Key, task func()) bool {
	if _, has := p.started.LoadOrStore(key, true); has {
		return false
	}
	p.wg.Go(func() {
		defer p.started.Delete(key)
		select {
		case p.slots <- struct{}{}:
		case <-ctx.Done():
			return
		}
		freeSlot := sync.OnceFunc(func() { <-p.slots })
		defer freeSlot()
		defer time.AfterFunc(outbox.SlowAfter, freeSlot).Stop()
		task()
	})
	return true
}
