package group

import (
	"runtime"
	"time"
)

const (
	slowYield  = 5 * time.Millisecond // half a time slice of Go's scheduler
	restFactor = 30                   // slow yields may take about 3% of the time
)

// yielder yields the processor for as long as that is cheap. It usually takes microseconds. But if
// the program keeps all processors busy, every runnable goroutine first gets a time slice, while
// the leader holds the write lock.
type yielder struct {
	restUntil time.Time
}

// yield lets other goroutines run, unless a recent yield was slow.
func (y *yielder) yield() {
	begun := time.Now()
	if begun.Before(y.restUntil) {
		return
	}
	runtime.Gosched()
	if took := time.Since(begun); took >= slowYield {
		y.restUntil = begun.Add(restFactor * took)
	}
}
