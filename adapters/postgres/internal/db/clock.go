package db

import (
	"sync"
	"time"
)

// clockFloor is the earliest time that the clock may show. An answer that reaches one goroutine late sets the clock back
// for all. The holder of the inbox's lock would then overlook messages that were enqueued before it began (PG-5.1).
type clockFloor struct {
	mu     sync.Mutex // also held while the clock is set
	micros int64      // Unix microseconds; 0 for no floor
}

// setClock records the time that the server has just reported, in Unix microseconds.
func (db *DB) setClock(micros int64) {
	db.floor.mu.Lock()
	defer db.floor.mu.Unlock()
	db.clock.Set(time.UnixMicro(max(micros, db.floor.micros)))
	db.lastOpening.Store(time.Now().UnixNano())
}

// holdClock keeps the clock from showing a time before micros, until release is called. Only the holder of the inbox's
// lock may call it.
func (db *DB) holdClock(micros int64) (release func()) {
	db.floor.mu.Lock()
	defer db.floor.mu.Unlock()
	db.floor.micros = micros
	if db.clock.Now().UnixMicro() < micros {
		db.clock.Set(time.UnixMicro(micros))
	}

	return func() {
		db.floor.mu.Lock()
		defer db.floor.mu.Unlock()
		if db.floor.micros == micros { // otherwise the next holder of the lock has begun
			db.floor.micros = 0
		}
	}
}
