package sqlstore

import (
	"context"
	"time"
)

// interrupterTime is how long mattn's driver needs to end the goroutine that has interrupted a cancelled statement. That
// goroutine sleeps for 10 ms before it notices that the statement is over.
const interrupterTime = 15 * time.Millisecond

// noteCancellation records that a statement may have been interrupted, if ctx has ended.
func (s *Store) noteCancellation(ctx context.Context) {
	if ctx.Err() != nil {
		s.mayHaveInterrupter.Store(true)
	}
}

// awaitInterrupter lets that goroutine end. A test under testing/synctest panics if it outlives the test (LIB-9.5).
func (s *Store) awaitInterrupter() {
	if s.mayHaveInterrupter.Swap(false) {
		time.Sleep(interrupterTime) // the driver does not signal its end
	}
}
