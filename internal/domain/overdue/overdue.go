// Package overdue says how long a prompt of the outbox may wait for a worker (SEE-1.11).
package overdue

import "time"

// Limit is how long a prompt may be due before its user is told. A running worker records a heartbeat
// much more often.
const Limit = 10 * time.Minute

// HeartbeatFigure is the name under which the store keeps the Unix millisecond of a worker's last
// heartbeat.
const HeartbeatFigure = "loop_ms"

// IsLongAgo reports whether Limit has passed since a time.
func IsLongAgo(since, now time.Time) bool { return now.Sub(since) >= Limit }
