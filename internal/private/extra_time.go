package private

import "time"

// ExtraTime is an offer of a test's clock. It is added to the time limits of the filters of pulls and of
// retention, so that their results do not depend on how busy the machine is.
type ExtraTime time.Duration

// ExtraTimeOf returns what a clock offers, or 0.
func ExtraTimeOf(clock any) time.Duration { return time.Duration(Of[ExtraTime](clock)) }
