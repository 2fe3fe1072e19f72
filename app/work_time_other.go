//go:build !unix && !windows

package app

import "time"

// cpuTime returns the time of the clock: here, waiting counts as work.
func cpuTime() time.Duration { return time.Duration(time.Now().UnixNano()) }
