package db

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// reserveDelay is how long an urgent caller waits for an ordinary slot before it takes the reserve.
const reserveDelay = 200 * time.Millisecond

// gate is a semaphore that serves its callers in order, except that urgent ones go first. It has one
// more slot in reserve for them, because a slow export can keep an ordinary one for longer than a
// lease lasts (PG-9.6).
type gate struct {
	slots    chan struct{} // has an element for each ordinary slot in use
	reserve  chan struct{} // has an element while the reserve is in use
	handover chan struct{} // passes a slot directly to an urgent caller
}

func newGate(slots int) *gate {
	return &gate{slots: make(chan struct{}, slots), reserve: make(chan struct{}, 1), handover: make(chan struct{})}
}

// isUnused reports whether all slots are free.
func (g *gate) isUnused() bool { return len(g.slots)+len(g.reserve) == 0 }

// tryEnter takes a slot if one is free. The caller must then call leave once.
func (g *gate) tryEnter() (leave func(), ok bool) {
	select {
	case g.slots <- struct{}{}:
		return g.freeSlot, true
	default:
		return nil, false
	}
}

// enter is like tryEnter, but waits until ctx ends or limit has passed.
func (g *gate) enter(ctx context.Context, limit time.Duration) (leave func(), ok bool) {
	if leave, ok := g.tryEnter(); ok {
		return leave, true
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	var becomesUrgent, mayUseReserve <-chan time.Time
	if start, ok := storage.Urgency(ctx); ok {
		becomesUrgent, mayUseReserve = time.After(time.Until(start)), time.After(time.Until(start)+reserveDelay)
	}
	var handover, reserve chan struct{} // nil until this caller may use them
	for {
		select {
		case <-becomesUrgent:
			handover = g.handover
		case <-mayUseReserve:
			reserve = g.reserve
		case g.slots <- struct{}{}:
			return g.freeSlot, true
		case <-handover:
			return g.freeSlot, true
		case reserve <- struct{}{}:
			return func() { <-g.reserve }, true
		case <-ctx.Done():
			return nil, false
		}
	}
}

func (g *gate) freeSlot() {
	select {
	case g.handover <- struct{}{}:
	default:
		<-g.slots
	}
}
