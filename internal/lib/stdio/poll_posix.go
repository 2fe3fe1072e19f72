//go:build !linux

package stdio

import "os"

// Chunk is how many bytes can be written without blocking to a pipe that poll reports as
// writable.
const Chunk = 512

// bytesInPipe returns how many bytes a pipe holds, or 0 if that is unknown. On macOS, Stat reports
// that number as the file size, for either end of the pipe.
func bytesInPipe(pipe *os.File) int {
	info, err := pipe.Stat()
	if err != nil {
		return 0
	}
	return int(info.Size())
}
