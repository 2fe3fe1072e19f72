package outbox

import (
	"fmt"
	"time"
)

// FirstMissError explains why a verdict is inconclusive when the verifier did not find the prompt but needs a second
// check before declaring it absent (OUT-15.13).
type FirstMissError struct {
	Reason error
	Gap    time.Duration // how long the second check must wait
}

func (e *FirstMissError) Error() string {
	return fmt.Sprintf("%v, and will be checked once more", e.Reason)
}

func (e *FirstMissError) Unwrap() error { return e.Reason }
