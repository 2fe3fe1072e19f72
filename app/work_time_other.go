//go:build !unix && !windows

package app

import "time"

// worked returns the time of the clock: here, waiting counts as work.
func worked() time.Duration { return time.Duration(time.Now().UnixNano()) }
