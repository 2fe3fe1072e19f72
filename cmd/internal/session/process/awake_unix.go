//go:build unix && !darwin

package process

import (
	"time"

	"golang.org/x/sys/unix"
)

// awake returns how long the machine has been running, without its sleep, or 0 if that is unknown.
func awake() time.Duration {
	var up unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &up) // after an error it stays zero
	return time.Duration(up.Nano())
}
