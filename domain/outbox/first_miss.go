package outbox

import (
	"fmt"
	"time"
)

// FirstMissError explains the inconclusive verdict of a verifier that did not find a prompt but needs a second check to
// declare it absent (OUT-15.13).
type FirstMissError struct {
	Reason error
	Gap    time.Duration // how long the second check must wait
}

func (e *FirstMissError) Error() string {
	return fmt.Sprintf("%v, and will be checked once more", e.Reason)
}

func (e *FirstMissError) Unwrap() error { return e.Reason }
