package stdio

import (
	"errors"
	"os"
	"time"
)

// WaitEmpty waits until the reader of a pipe has read everything in it. It fails if the timeout
// passes first, or if the reader has gone. For any other kind of file, it returns nil at once.
func WaitEmpty(file *os.File, timeout time.Duration) error {
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return nil
	}
	for end := time.Now().Add(timeout); bytesInPipe(file) > 0; time.Sleep(time.Millisecond) { // no event signals an empty pipe
		if !time.Now().Before(end) {
			return os.ErrDeadlineExceeded
		}
		if err := WaitOutput(file, 0); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return nil
}
