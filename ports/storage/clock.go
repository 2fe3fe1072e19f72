package storage

import "github.com/tundish-go/tundish/ports"

// Clocked is a store on a server that has its own clock. The machines that use the store may
// disagree about the time, so all of them must use the server's (CLOCK-1).
type Clocked interface {
	// Clock returns the server's clock. View, Update, ViewOutbox and UpdateLane synchronize that
	// clock before they run fn, even if there is no database yet. Until one of these methods has
	// been called, the clock's Now returns the zero time.
	Clock() ports.Clock
}

// ClockOf returns the clock of a store, or that of the machine if the store has none.
func ClockOf(store any) ports.Clock {
	if store, ok := store.(Clocked); ok {
		return store.Clock()
	}
	return ports.SystemClock()
}
