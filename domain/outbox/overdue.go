package outbox

import "time"

// OverdueLimit is how long a prompt may remain due before the user is warned (SEE-1.11). A running worker records a
// heartbeat much more often.
const OverdueLimit = 10 * time.Minute

// IsOverdue reports whether [OverdueLimit] has passed since the given time.
func IsOverdue(since, now time.Time) bool { return now.Sub(since) >= OverdueLimit }
