package stdio

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// Chunk is how many bytes can be written without blocking to a pipe that poll reports as
// writable.
const Chunk = 4096

// WaitEmpty waits until the reader has read everything in a pipe, but no longer than
// left. It fails if the reader has gone. Other files are always empty.
func WaitEmpty(file *os.File, left time.Duration) error {
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return nil
	}
	fd := int(file.Fd())
	for end := time.Now().Add(left); ; {
		if unread, err := unix.IoctlGetInt(fd, unix.TIOCINQ); err != nil || unread == 0 {
			return nil
		}
		if !time.Now().Before(end) {
			return os.ErrDeadlineExceeded
		}
		if wait(fd, 0, time.Millisecond) == nil { // as in waitOutput
			return unix.EPIPE
		}
	}
}
