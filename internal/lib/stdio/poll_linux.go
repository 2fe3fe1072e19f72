package stdio

import (
	"os"

	"golang.org/x/sys/unix"
)

// Chunk is how many bytes can be written without blocking to a pipe that poll reports as
// writable.
const Chunk = 4096

// bytesInPipe returns how many bytes a pipe holds, or 0 if that is unknown.
func bytesInPipe(pipe *os.File) int {
	n, _ := unix.IoctlGetInt(int(pipe.Fd()), unix.TIOCINQ)
	return n
}
