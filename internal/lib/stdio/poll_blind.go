//go:build !linux

package stdio

import (
	"os"
	"time"
)

// Chunk is how many bytes can be written without blocking to a pipe that poll reports as
// writable.
const Chunk = 512

// WaitEmpty does nothing, because this system cannot report what the reader has read.
func WaitEmpty(*os.File, time.Duration) error { return nil }
